using Xunit.Sdk;
using Xunit.v3;

namespace Orchestrator.Tests.TimeLimits;

/// <summary>Passes on the messages of one collection, and learns from them what runs and since when.</summary>
internal sealed class CollectionWatch : IMessageBus
{
    private readonly IMessageBus bus;
    private readonly string assemblyId;
    private readonly TimeSpan limit;
    private readonly TimeProvider time;
    private readonly ITimer timer;
    private readonly Lock guard = new();
    private readonly TaskCompletionSource overdue = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The names of the collection, class and test case that have started and not finished.</summary>
    private readonly Stack<string> scopes = new();

    private ITestStarting? running;
    private RunSummary summary;
    private bool hasFailed;

    internal CollectionWatch(IMessageBus bus, ITestCollection collection, TimeSpan limit, TimeProvider time)
    {
        (this.bus, this.limit, this.time) = (bus, limit, time);
        scopes.Push($"A fixture of {collection.TestCollectionDisplayName}");
        assemblyId = collection.TestAssembly.UniqueID;
        timer = time.CreateTimer(_ => overdue.TrySetResult(), state: null, limit, Timeout.InfiniteTimeSpan);
    }

    internal Task Overdue => overdue.Task;

    public bool QueueMessage(IMessageSinkMessage message)
    {
        lock (guard)
        {
            if (hasFailed)
                return true;
            if (message is not ITestOutput)
                timer.Change(limit, Timeout.InfiniteTimeSpan);
            Follow(message);
            return bus.QueueMessage(message);
        }
    }

    public void Dispose() => timer.Dispose();

    /// <summary>Reports what runs now as failed, and drops all later messages.</summary>
    internal RunSummary Fail()
    {
        lock (guard)
        {
            var text = $"{scopes.Peek()} did not end in {limit.TotalSeconds} s (ORCH_TEST_LIMIT). The rest of its collection did not run.";
            if (running is null)
                QueueMessage(ErrorMessage.FromException(new TimeoutException(text), assemblyId));
            else
                FailTest(running, text);
            hasFailed = true;
            return summary;
        }
    }

    private void Follow(IMessageSinkMessage message)
    {
        switch (message)
        {
            case ITestClassStarting type:
                scopes.Push($"A fixture of {type.TestClassName}");
                break;
            case ITestCaseStarting testCase:
                scopes.Push(testCase.TestCaseDisplayName);
                break;
            case ITestClassFinished or ITestCaseFinished:
                scopes.Pop();
                break;
            case ITestStarting test:
                running = test;
                break;
            case ITestPassed or ITestFailed or ITestSkipped or ITestNotRun:
                running = null;
                summary.Total++;
                summary.Failed += message is ITestFailed ? 1 : 0;
                summary.Skipped += message is ITestSkipped ? 1 : 0;
                summary.NotRun += message is ITestNotRun ? 1 : 0;
                break;
        }
    }

    private void FailTest(ITestStarting test, string text)
    {
        QueueMessage(new TestFailed
        {
            AssemblyUniqueID = test.AssemblyUniqueID, TestCollectionUniqueID = test.TestCollectionUniqueID,
            TestClassUniqueID = test.TestClassUniqueID, TestMethodUniqueID = test.TestMethodUniqueID,
            TestCaseUniqueID = test.TestCaseUniqueID, TestUniqueID = test.TestUniqueID,
            ExecutionTime = (decimal)limit.TotalSeconds, FinishTime = time.GetUtcNow(), Output = "", Warnings = null,
            Cause = FailureCause.Timeout, ExceptionTypes = [typeof(TimeoutException).FullName], Messages = [text],
            ExceptionParentIndices = [-1], StackTraces = [null],
        });
        QueueMessage(new TestFinished
        {
            AssemblyUniqueID = test.AssemblyUniqueID, TestCollectionUniqueID = test.TestCollectionUniqueID,
            TestClassUniqueID = test.TestClassUniqueID, TestMethodUniqueID = test.TestMethodUniqueID,
            TestCaseUniqueID = test.TestCaseUniqueID, TestUniqueID = test.TestUniqueID,
            ExecutionTime = (decimal)limit.TotalSeconds, FinishTime = time.GetUtcNow(), Output = "", Warnings = null,
            Attachments = new Dictionary<string, TestAttachment>(StringComparer.Ordinal),
        });
    }
}
