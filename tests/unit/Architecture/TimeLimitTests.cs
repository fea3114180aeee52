using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Tests.TimeLimits;
using Xunit.Sdk;
using Xunit.v3;

namespace Orchestrator.Tests.Unit.Architecture;

[SuppressMessage("Usage", "xUnit1000", Justification = "The samples hang, so only these tests may find them.")]
public sealed class TimeLimitTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly AsyncLocal<SampleRun> Current = new();

    [Theory]
    [InlineData(typeof(Awaiting), "Awaiting.Hangs did not end in 60 s")]
    [InlineData(typeof(Blocking), "Blocking.Hangs did not end in 60 s")]
    [InlineData(typeof(WithFixture), "^A fixture of .*WithFixture.* did not end in 60 s")]
    public async Task A_test_that_hangs_fails_by_name_and_other_classes_pass(Type sample, string expected)
    {
        var run = await RunAsync(sample, typeof(Slow));

        Assert.Matches(expected, Assert.Single(run.Messages.OfType<IErrorMetadata>()).Messages[0]);
        Assert.Equal(2, run.Messages.OfType<ITestPassed>().Count());
    }

    [Fact]
    public void Every_suite_gets_xunit_together_with_the_limit()
    {
        Assert.Contains(typeof(TimeLimitTests).Assembly.GetCustomAttributes(inherit: false).OfType<ITestFrameworkAttribute>(),
            attribute => attribute.FrameworkType == typeof(TimeLimitFramework));
        Assert.DoesNotContain(Directory.GetFiles(Checkout.At("tests"), "*.csproj", SearchOption.AllDirectories),
            project => File.ReadAllText(project).Contains("\"xunit", StringComparison.Ordinal));
    }

    private static async Task<SampleRun> RunAsync(params Type[] samples)
    {
        var run = Current.Value = new SampleRun();
        var assembly = new XunitTestAssembly(typeof(TimeLimitTests).Assembly, configFilePath: null, assemblyName: null);
        var options = Xunit.Runner.Common.TestFrameworkOptions.Empty();
        options.SetValue(TestOptionsNames.Execution.MaxParallelThreads, 1);
        var cases = new List<IXunitTestCase>();
        await new XunitTestFrameworkDiscoverer(assembly).Find(Add, options, samples);
        await new TimeLimitRunner(Limit, run.Time).Run(assembly, cases, run, options, CancellationToken.None);
        run.Ended.SetResult();
        return run;

        ValueTask<bool> Add(ITestCase found)
        {
            cases.Add((IXunitTestCase)found);
            return ValueTask.FromResult(true);
        }
    }

    private static Task HangAsync()
    {
        Current.Value!.Time.Advance(Limit);
        return Current.Value.Ended.Task;
    }

    private sealed class SampleRun : IMessageSink
    {
        internal SampleClock Time { get; } = new();

        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal ConcurrentQueue<IMessageSinkMessage> Messages { get; } = [];

        public bool OnMessage(IMessageSinkMessage message)
        {
            Messages.Enqueue(message);
            return true;
        }
    }

    /// <summary>Only the samples move it. The shorter wait for a sample's cleanup ends at once.</summary>
    private sealed class SampleClock : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => dueTime < Limit
            ? System.CreateTimer(callback, state, TimeSpan.Zero, period)
            : base.CreateTimer(callback, state, dueTime, period);
    }

    private sealed class Awaiting
    {
        [Fact]
        public Task Hangs() => HangAsync();
    }

    private sealed class Blocking
    {
        [Fact]
        public void Hangs() => _ = new BlockingFixture();
    }

    private sealed class BlockingFixture
    {
        public BlockingFixture() => HangAsync().Wait();
    }

    private sealed class WithFixture(BlockingFixture fixture) : IClassFixture<BlockingFixture>
    {
        [Fact]
        public void Never_starts() => Assert.Null(fixture);
    }

    /// <summary>Each case stays within the limit, and both together do not.</summary>
    private sealed class Slow
    {
        [Theory]
        [InlineData(40)]
        [InlineData(50)]
        public void Passes(int seconds) => Current.Value!.Time.Advance(TimeSpan.FromSeconds(seconds));
    }
}
