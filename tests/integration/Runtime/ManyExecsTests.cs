using System.Globalization;
using static Orchestrator.Tests.Integration.Runtime.ExecHost;

namespace Orchestrator.Tests.Integration.Runtime;

/// <summary>Runs while no other test does, because it counts the descriptors of the whole process.</summary>
[CollectionDefinition(nameof(ManyExecsTests), DisableParallelization = true)]
[Collection(nameof(ManyExecsTests))]
public sealed class ManyExecsTests
{
    public ManyExecsTests() => RuntimeHost.NeedRoot();

    [Fact]
    public async Task Many_execs_at_once_all_end_with_their_own_codes_and_leave_nothing()
    {
        await using var host = new RuntimeHost();
        await host.IdleAsync("a");
        await host.IdleAsync("b");
        await host.Runtime.RunExecAsync("a", Exec("true")); // an assembly that the first exec loads stays open
        var before = Directory.GetFileSystemEntries("/proc/self/fd").Length;
        await Parallel.ForEachAsync(Enumerable.Range(0, 200), new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (n, _) =>
        {
            var (code, output, _) = await host.Runtime.RunExecAsync(n % 2 == 0 ? "a" : "b", ExecShell($"echo {n}; exit {n % 100}"));
            Assert.Equal((n % 100, n.ToString(CultureInfo.InvariantCulture) + "\n"), (code, output));
        });
        await UntilAsync(
            () => Directory.GetFileSystemEntries("/proc/self/fd").Length <= before + 8, "the descriptors of 200 execs are closed");
    }
}
