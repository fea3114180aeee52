using Orchestrator.Runtime.Cgroups;

namespace Orchestrator.Tests.Unit.Runtime;

public sealed class CgroupReaderTests : IDisposable
{
    private readonly string mount = Directory.CreateTempSubdirectory("orch-cgroup-").FullName;

    public void Dispose() => Directory.Delete(mount, recursive: true);

    [Fact]
    public void Version_1_counts_the_kills_for_memory_in_its_control_file()
    {
        Write("memory.usage_in_bytes", "4096\n");
        Write("memory.oom_control", "oom_kill_disable 1\nunder_oom 0\noom_kill 3\n");
        Assert.Equal(3, new CgroupReader(new([new(mount, ["memory"])], null, [], false), "").Memory()!.OomKills);
    }

    [Fact]
    public void Version_2_counts_the_kills_for_memory_apart_from_the_times_that_the_limit_was_reached()
    {
        Write("memory.current", "4096\n");
        Write("memory.events", "low 0\nhigh 0\nmax 90\noom 5\noom_kill 2\noom_group_kill 0\n");
        var memory = new CgroupReader(new([], mount, ["memory"], false), "").Memory()!;
        Assert.Equal((5L, 2L), (memory.Failures, memory.OomKills));
    }

    [Fact]
    public void The_own_memory_of_a_group_is_without_its_page_cache_in_both_versions()
    {
        Write("cpuacct.usage", "7000\n");
        Write("memory.usage_in_bytes", "9000\n");
        Write("memory.stat", "total_rss_huge 1\ntotal_rss 100\ntotal_shmem 20\ntotal_inactive_file 3000\ntotal_active_file 5000\n");
        Assert.Equal((7000L, 6000L, 120L), new CgroupReader(new([new(mount, ["memory", "cpuacct"])], null, [], false), "").Totals());

        Write("cpu.stat", "usage_usec 7\n");
        Write("memory.current", "9000\n");
        Write("memory.stat", "anon_thp 1\nanon 100\nfile 8020\nshmem 20\ninactive_file 3000\nactive_file 5000\n");
        Assert.Equal((7000L, 6000L, 120L), new CgroupReader(new([], mount, ["memory"], false), "").Totals());
    }

    private void Write(string file, string text) => File.WriteAllText(Path.Combine(mount, file), text);
}
