# A GitHub Actions workflow that grades three students with 'raftarium lab', in two shards each.
# It expects a copy of Raftarium's source in the repository's directory raftarium.
on: workflow_dispatch
jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        student: [s01, s02, s03]
        shard: [0, 1]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with: {go-version: stable, cache: false}
      - run: go install -C raftarium ./server/cmd/raftarium
      - run: raftarium lab --seeds 2000 --shard ${{ matrix.shard }}/2 --junit lab.xml class/${{ matrix.student }}
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: lab-${{ matrix.student }}-${{ matrix.shard }}
          path: lab.xml
