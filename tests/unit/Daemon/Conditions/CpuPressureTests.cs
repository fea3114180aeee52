using Orchestrator.Daemon.Conditions;
using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Tests.Unit.Daemon.Conditions;

public sealed class CpuPressureTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(0.1, 0.1, 1, "None")]
    [InlineData(2, 0, 5, "Stolen")]
    [InlineData(0, 4, 5, "Throttled")]
    [InlineData(0.5, 0, 5, "Overloaded")]
    public void The_growth_of_the_counters_names_the_cause(double stolen, double throttled, double stalled, string cause)
    {
        var before = new CpuWaits(Second * 900, Second * 900, Second * 900);
        var after = new CpuWaits(Second * (900 + stolen), Second * (900 + throttled), Second * (900 + stalled));
        Assert.Equal(cause, CpuPressurePlan.FindShortage(before, after, Second * 5).ToString());
    }

    /// <param name="intervals">Busy and in time (b), late with enough CPU (l), or late for the lack of it (x).</param>
    [Theory]
    [InlineData("bbbbbbbbbbbbbbbb", "................")]
    [InlineData("llllllllllllllll", "................")]
    [InlineData("xbbbbbxbbbbbxbbb", "................")]
    [InlineData("xbxxbbbbbbbbbbbb", "...############.")]
    public void Only_a_daemon_that_is_late_again_and_again_for_the_lack_of_cpu_has_the_condition(string intervals, string raised)
    {
        var history = CpuHistory.Empty;
        var seen = intervals.Select(one => history = CpuPressurePlan.Next(
            history, one == 'l' ? CpuShortage.None : CpuShortage.Stolen, one == 'b' ? Second / 20 : Second));
        Assert.Equal(raised, string.Concat(seen.Select(one => one.Message is null ? '.' : '#')));
    }

    [Theory]
    [InlineData("nr_throttled 9\nthrottled_time 3000000000\n")]
    [InlineData("usage_usec 5\nnr_throttled 9\nthrottled_usec 3000000\n")]
    public void The_counters_are_read_from_proc_and_from_the_root_cgroup(string cpuStat)
    {
        var root = Directory.CreateTempSubdirectory();
        try
        {
            File.WriteAllText($"{root.FullName}/stat", "cpu  1 2 3 4 5 6 7 800 9 10\ncpu0 1\ncpu1 1\nintr 5\n");
            File.WriteAllText($"{root.FullName}/cpu.stat", cpuStat);
            var reader = new CpuWaitReader(new CgroupLayout([], root.FullName, [], SwapAccounting: false), root.FullName);
            Assert.Equal(new(Second * 4, Second * 3, TimeSpan.Zero), reader.Read());

            File.WriteAllText($"{root.FullName}/cpu.pressure", "some avg10=0.00 total=7000000\nfull avg10=0.00 total=1\n");
            Assert.Equal(Second * 7, reader.Read().Stalled);
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }
}
