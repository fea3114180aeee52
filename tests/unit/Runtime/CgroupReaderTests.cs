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

    private void Write(string file, string text) => File.WriteAllText(Path.Combine(mount, file), text);
}
