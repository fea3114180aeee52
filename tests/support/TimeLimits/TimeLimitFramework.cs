using System.Diagnostics;
using System.Globalization;
using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace Orchestrator.Tests.TimeLimits;

/// <summary>xunit with a time limit for every test. Its own <c>Timeout</c> has to be written at each test, and covers no fixture.</summary>
public sealed class TimeLimitFramework : XunitTestFramework
{
    protected override ITestFrameworkExecutor CreateExecutor(Assembly assembly) =>
        new Executor(new XunitTestAssembly(assembly, configFilePath: null, assemblyName: null), Limit(assembly));

    private static TimeSpan Limit(Assembly assembly)
    {
        if (Debugger.IsAttached)
            return Timeout.InfiniteTimeSpan;
        if (Environment.GetEnvironmentVariable("ORCH_TEST_LIMIT") is { Length: > 0 } seconds)
            return TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture));

        // A lab waits for its turn, and the simulation gets only the CPU time that the other suites leave.
        var isUnit = assembly.GetName().Name!.StartsWith("Orchestrator.Tests.Unit", StringComparison.Ordinal);
        return TestTimeout.Default * (isUnit ? 5 : 20);
    }

    private sealed class Executor(IXunitTestAssembly assembly, TimeSpan limit) : XunitTestFrameworkExecutor(assembly)
    {
        public override async ValueTask RunTestCases(
            IReadOnlyCollection<IXunitTestCase> testCases, IMessageSink executionMessageSink,
            ITestFrameworkExecutionOptions executionOptions, CancellationToken cancellationToken) =>
            await new TimeLimitRunner(limit, TimeProvider.System)
                .Run(TestAssembly, testCases, executionMessageSink, executionOptions, cancellationToken);
    }
}
