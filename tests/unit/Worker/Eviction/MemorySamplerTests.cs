using Orchestrator.Runtime.Cgroups;
using Orchestrator.Worker.Engine.Containers.Memory;
using Orchestrator.Worker.Eviction;

namespace Orchestrator.Tests.Unit.Worker.Eviction;

/// <summary>One folder stands for /proc and for the root cgroup.</summary>
public sealed class MemorySamplerTests : IDisposable
{
    private const string Stalls = "some avg10=1.00 avg60=0.00 avg300=0.00 total=7000\nfull avg10=0.00 avg60=0.00 avg300=0.00 total=9\n";

    private readonly string root = Directory.CreateTempSubdirectory("sampler").FullName;

    public MemorySamplerTests()
    {
        Write("vmstat", "pgfault 100\npgmajfault 40\n");
        Write("meminfo", "SwapTotal:       4096 kB\nSwapFree:        2048 kB\n");
    }

    [Fact]
    public void A_kernel_without_PSI_counts_major_faults() => Assert.Equal((2L << 20, 20), Read(new([], null, [], false)));

    [Fact]
    public void The_host_and_its_containers_have_one_measure_where_only_the_host_has_PSI()
    {
        Directory.CreateDirectory(Path.Combine(root, "pressure"));
        Write("pressure/memory", Stalls);
        Write("memory.stat", "pgmajfault 2\ntotal_pgmajfault 40\n");
        var layout = new CgroupLayout([new(root, ["memory"])], null, [], false);
        Assert.Equal((2L << 20, 20), Read(layout));
        Assert.Equal(TimeSpan.FromMilliseconds(20), new CgroupReader(layout, "").ReadMemoryStall());
    }

    [Theory]
    [InlineData("1000", true)]
    [InlineData("2000", false)]
    [InlineData("max", false)]
    public void On_v2_a_container_has_its_own_PSI_and_limit(string limit, bool isAtLimit)
    {
        Write("memory.pressure", Stalls);
        Write("memory.current", "990");
        Write("memory.max", limit);
        var cgroup = new CgroupReader(new([], root, ["memory"], false), "");
        Assert.Equal((TimeSpan.FromMilliseconds(7), isAtLimit), (cgroup.ReadMemoryStall(), cgroup.IsAtMemoryLimit()));
    }

    [Theory]
    [InlineData("max", 2 << 20)]
    [InlineData("0", 0)]
    public void On_v2_the_root_group_has_its_own_PSI_and_swap(string maxSwap, long freeSwap)
    {
        Write("memory.pressure", Stalls);
        Write("memory.swap.max", maxSwap);
        Write("memory.swap.current", "0");
        Assert.Equal((freeSwap, 7), Read(new([], root, ["memory"], false)));
        Assert.Equal(2 * freeSwap, new MemorySampler(new([], root, ["memory"], false), root).ReadTotalSwap());
    }

    [Theory]
    [InlineData("oom 0\noom_kill 1\n", 0, true)]
    [InlineData("oom 1\noom_kill 1\n", 0, false)]
    [InlineData("oom 1\noom_kill 2\n", 1, true)]
    [InlineData("oom 2\noom_kill 2\n", 1, false)]
    public void On_v2_a_kill_without_a_new_event_of_the_group_is_the_nodes(string events, int earlier, bool isBelow)
    {
        Write("memory.current", "5");
        Write("memory.events", events);
        Assert.Equal(isBelow, new CgroupReader(new([], root, ["memory"], false), "").IsBelowMemoryLimit(earlier));
    }

    [Theory]
    [InlineData("500", true)]
    [InlineData("990", false)]
    public void On_v1_a_kill_in_a_group_that_never_came_near_its_limit_is_the_nodes(string peak, bool isBelow)
    {
        Write("memory.usage_in_bytes", "5");
        Write("memory.limit_in_bytes", "1000");
        Write("memory.max_usage_in_bytes", peak);
        Assert.Equal(isBelow, new CgroupReader(new([new(root, ["memory"])], null, [], false), "").IsBelowMemoryLimit());
    }

    [Fact]
    public void A_process_holds_its_anonymous_memory_also_in_swap() => Assert.Equal(
        new ProcessMemory(9, "my java", 7, 3 << 20) { SharedBytes = 4096 },
        ProcessMemory.Parse(
            9, "Name:\tmy java\nNSsid:\t7\t1\nRssAnon:\t    1024 kB\nRssFile:\t    9000 kB\nRssShmem:\t 4 kB\nVmSwap:\t    2048 kB\n"));

    public void Dispose() => Directory.Delete(root, recursive: true);

    private (long Swap, int StallMilliseconds) Read(CgroupLayout layout)
    {
        var sampler = new MemorySampler(layout, root);
        return (sampler.ReadFreeSwap(), (int)sampler.ReadStall().TotalMilliseconds);
    }

    private void Write(string file, string text) => File.WriteAllText(Path.Combine(root, file), text);
}
