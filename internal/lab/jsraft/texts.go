package jsraft

// This file holds every text about a program's mistakes. The page translates them by the rows in
// static/features/languages/texts/mistakes.txt.

// The file as a whole, and its syntax.
const (
	sourceTooLarge template = "The code is larger than {1} KiB. Remove what you do not " +
		"need."
	otherVersion template = "This file is written for version {1} of the API, but " +
		"this Raftarium has version {2}. Check the first line, or update Raftarium."
	reservedName template = "Names that contain {1} are reserved. Choose another " +
		"name."
	unsupportedSyntax template = "The lab cannot follow this code line by line. Undo your " +
		"last change, or write it with simpler JavaScript."
	unclosedBracket template = "The {1} in this line is never closed. Add the missing " +
		"{2} where its contents end."
	extraBracket template = "The {1} in this line closes nothing. Remove it, or add " +
		"the opening bracket."
	earlyBrace template = "This brace closes the block of line {1}, which looks too " +
		"early. Remove it, or add the opening brace that is missing above it."
	wrongCharacter template = "JavaScript does not know the character {1} in this line. " +
		"Type the plain quote, bracket or sign instead."
	invisibleCharacter template = "This line has the invisible character {1} in column {2}. " +
		"Delete it, or type the line again."
	markdownFence template = "This line marks a block of code in Markdown, and is not " +
		"JavaScript. Delete the marks before and after the code that you pasted."
	keywordInClass template = "A method or field of a class does not start with {1}. " +
		"Remove that word, or move this line into a method."
	openString template = "A string starts in this line and does not end. Add the " +
		"closing quote."
	redeclared template = "This line declares a name that already exists. Choose " +
		"another name, or assign to it without const or let."
	badAssignment template = "The left side of = is not a variable or a field. To " +
		"compare two values, write ===."
	unexpectedToken template = "JavaScript did not expect {1} here. Check whether a " +
		"comma, a bracket or a value is missing just before it."
	expectedToken template = "JavaScript expected {1} here. Check this line and the " +
		"one before it for a missing comma, bracket or operator."
	badSyntax template = "JavaScript cannot read this line, and reports {1}. Check " +
		"this line and the one before it."
)

// The class and its handlers.
const (
	noClass template = "The file has no class named Raft. Put your handlers into " +
		"one that starts with {1}."
	notServer template = "The class Raft does not extend Server. Start it with " +
		"{1}."
	noSuper template = "The constructor must call super() before it uses this. " +
		"Add that as its first line."
	noHandler template = "The lab needs to call {1}, but the class Raft has no " +
		"such method. Add it."
	misspelledHandler template = "Nothing calls the method {1}. Did you mean {2}?"
	hidesCall         template = "Your method {1} hides the method of Server that has the " +
		"same name. Give yours another name."
	repeatedMethod template = "The class already has {1} in line {2}, and only the " +
		"later one counts. Delete one of them."
	noReply template = "{1} ends here without a reply. Return {2} on every path, " +
		"also to refuse a request."
	badReply template = "{1} returns {2}, which is not a reply. Return an object " +
		"with the fields {3}."
	badCommandResult template = "onCommand returns {1} on the leader. Return the index of " +
		"the new entry, which is 1 for the first entry."
	followerAccepts template = "onCommand returns {1}, although this.role is {2}. Only a " +
		"leader accepts commands, so return null on other servers."
	noState template = "{1} is not set. The lab reads this.currentTerm, a whole number " +
		"from 0 on, and this.role, which is \"follower\", \"candidate\" or \"leader\". Set both " +
		"in onStart, or write a getter for each."
	badTerm template = "this.currentTerm is {1}, but it must be a whole number " +
		"from 0 on. Set it in onStart, and check what is assigned to it."
	badRole template = "this.role is {1}. Set it to \"follower\", \"candidate\" " +
		"or \"leader\", starting in onStart."
	senderFirst template = "The first parameter of {1} is the sender's number, and " +
		"the message is the second. Declare it as {2}."
)

// Valid JavaScript that does something else than it seems to.
const (
	assignsInCondition template = "This condition assigns to {1} instead of comparing it. " +
		"Write === instead of =."
	unknownRole template = "this.role is never {1}. Compare it with \"follower\", " +
		"\"candidate\" or \"leader\"."
	notCalled template = "{1} is a method, and this line does not call it. Add " +
		"parentheses after its name."
	positionAsReceiver template = "The receiver is {1}, which is a position in an array and " +
		"not a server. Loop over this.peers with of instead of in."
	thisIsLost template = "this is not the server here, because the function was " +
		"called without it. Use an arrow function, such as {1}."
)

// Names that do not exist.
const (
	misspelledField template = "{1} has no field {2}. Did you mean {3}?"
	noField         template = "{1} has no field {2}. Use one of its fields, which are " +
		"{3}."
	fieldOfNumber template = "{1} is a number, so it has no field {2}. Use the number " +
		"itself."
	fieldOfCollection template = "{1} is a collection, and has no field {2}. Choose " +
		"one of its elements first."
	neverSet template = "{1} is used here, but nothing in the file sets it. Check " +
		"the name, or give it a value in onStart."
	notSetYet template = "{1} has not been set yet when this line runs. Give it a " +
		"value in onStart."
	misspelledMethod template = "{1} has no method {2}. Did you mean {3}?"
	noMethod         template = "{1} has no method {2}. Check the name, or write that " +
		"method."
	retypedField template = "{1} has no {2}, because line {3} gives it the type {4}. " +
		"Give it the type {5} there, as line {6} does."
	misspelledAssignment template = "This line creates a new field {1}. Did you mean {2}?"
	misspelledSave       template = "The field {1} is saved here, but line {2} reads {3} after a " +
		"restart. Use the same name in both lines."
	misspelledVariable template = "There is no variable or function {1}. Did you mean {2}?"
	undeclared         template = "There is no variable or function {1} at this line. Check " +
		"the name, or declare it with const or let."
	noTimeouts template = "A server cannot use {1}. Call this.setElectionTimer or " +
		"this.setHeartbeatTimer instead."
	noModules template = "The file cannot use {1}, because it is the whole " +
		"program. Remove it, and keep all code in this file."
	noAsync template = "A handler cannot wait, so it cannot use {1}. Remove it, " +
		"and handle replies in onRequestVoteReply and onAppendEntriesReply."
	noClock template = "A server cannot use {1}. Use Date.now() for the time, " +
		"and Math.random() for random numbers."
	notAvailable template = "A server runs in a sandbox, which does not have {1}. Use " +
		"this.sendRequestVote, this.sendAppendEntries, this.save and console.log instead."
)

// Exceptions.
const (
	absentValue template = "{1} is {2} here, so it has no {3}. Check that it has a " +
		"value before you use it."
	absentElement template = "{1} is {2} here, so it has no {3}. The index was {4}. " +
		"Check the index, or handle the case that there is no such element."
	absentFromIndex template = "{1} is {2} here, so it has no {3}. It comes from {4} " +
		"with the index {5}. Check the index, or handle the case that there is no such element."
	nothingToUnpack template = "This line takes fields from a value that is null or " +
		"undefined. Check that the value exists first."
	notAFunction template = "This line calls something that is not a function. Check " +
		"the name before each pair of parentheses."
	notIterable template = "This line goes through a value that is not an array, a " +
		"Set or a Map. Check that value, and use Object.values for an object."
	setOfValue template = "new Set takes an array of elements, and {1} is not an " +
		"array. For a Set that contains this value, write {2}."
	usedTooEarly template = "{1} is used before the line that declares it. Move the " +
		"declaration up."
	readOnly template = "{1} is a constant, so this line cannot change it. If it " +
		"is your variable, declare it with let instead of const."
	badLength template = "This line gives an array a length that is negative or " +
		"not a whole number. Check how that length is calculated."
	thrown template = "This line throws {1}. Check the values that it uses, for " +
		"example with console.log."
	unreadable template = "The lab cannot read what this handler did. Send and save " +
		"plain objects, and do not change the built-in prototypes."
)

// Messages, and the other calls of the API.
const (
	badReceiver template = "The first argument of {1} is {2}, which is not a server. " +
		"Pass one of the numbers in this.peers."
	sendToSelf template = "This line sends a message to the server itself. Send " +
		"only to the numbers in this.peers."
	badRequest template = "The second argument of {1} is {2}. Pass an object with " +
		"the fields {3}."
	messageLacks template = "The field {1} of this message is missing or undefined. " +
		"Give it a value."
	misspelledKey template = "This line sends a field {1}, and a required field is " +
		"missing. Did you mean {2}?"
	notANumber template = "The field {1} is {2}. Check its calculation, which may " +
		"use an undefined value."
	notANumberInList template = "One of the values here is {1}. Check its calculation, " +
		"which may use an undefined value."
	notWhole template = "The field {1} of this message is {2}. Make it a whole " +
		"number."
	negative template = "The field {1} of this message is {2}. Entries count from " +
		"1, and 0 stands for no entry, so keep it at 0 or above."
	tooHigh template = "The field {1} of this message is {2}, which is above the " +
		"limit of {3}. Check how it is calculated."
	notAFlag template = "The field {1} of this reply is {2}. Make it true or " +
		"false."
	notTheSender template = "The field {1} of this message is {2}, but it must name " +
		"the sender. Use this.id."
	notAList template = "The field entries of this message is {1}. Make it an " +
		"array, which is empty for a heartbeat."
	notAnEntry template = "The field entries contains {1}, which is not an entry. " +
		"Check the indexes, and make each entry an object {2}."
	entryLacks template = "An entry in this message has no {1}. Give each entry a " +
		"term and a command, which is null for a no-op."
	badEntryTerm template = "An entry in this message has the term {1}. Give a new " +
		"entry the leader's current term, and do not send a dummy entry."
	badEntryCommand template = "An entry in this message has the command {1}. Store the " +
		"argument of onCommand unchanged, or null for a no-op."
	notJSON template = "Only JSON can be saved or sent, and it would lose the " +
		"contents of {1}. Convert a Set or a Map to an array with {2}, or leave it out."
	circular template = "This line saves or sends an object that contains itself, " +
		"which JSON cannot hold. Pass only the fields that are needed."
	saveNothing template = "The argument of this.save is {1}. Pass an object with " +
		"everything that must survive a crash."
	badTimer template = "The argument of {1} is {2}. Pass a number of " +
		"milliseconds, or null to stop the timer."
	badApplyIndex template = "The first argument of this.apply is {1}. Pass the index " +
		"of the entry, which is 1 for the first entry."
	badApplyCommand template = "The second argument of this.apply is {1}, which is not a " +
		"client's command. Pass the field command of the entry."
)

// Snapshots and reads.
const (
	notSnapshotData template = "The snapshot's data is {1}, which no state machine has made. " +
		"Pass on the data that onSnapshot got, unchanged."
	notASnapshot template = "The argument of this.saveSnapshot is {1}. Pass an object with " +
		"the fields {2}."
	badSnapshotIndex template = "The first argument of this.applySnapshot is {1}. Pass the " +
		"index of the last entry that the snapshot covers."
	notARead template = "The argument of {1} is {2}, which is not a read. Pass the " +
		"argument that onRead got, unchanged."
)

// Limits.
const (
	endlessLoop template = "The loop in this line does not end. Make sure that each " +
		"round brings its condition closer to false."
	endlessRecursion template = "The call in this line repeats without end, because a " +
		"function calls itself, directly or through others. Add a condition that stops it."
	tooMuchWork template = "The handler ran for too long, and was stopped at this " +
		"line. Look for a loop or a recursion that does not end."
	tooBusy template = "The server's handlers do far more work than Raft needs. " +
		"Look for a long loop, or for messages that cause each other without end."
	outOfMemory template = "The server used more than {1} MiB of memory. Look for an " +
		"array or a string that keeps growing."
	tooManySends template = "One call of a handler sent more than {1} messages. Check " +
		"the loop around this line."
	flood template = "The server floods the network with messages. Do not " +
		"answer every reply with new requests, and leave the repetition to the heartbeat timer."
	tooManyPrints template = "The server prints too many lines. Check the loop around " +
		"console.log, or print less."
	printTooLong template = "One call of a handler printed more than {1} characters. " +
		"Print only the values that you need."
	messageTooLarge template = "This message is larger than {1} KiB. Send only what the " +
		"receiver needs."
	saveTooLarge template = "The saved state is larger than {1} KiB. Look for " +
		"something in it that keeps growing."
)
