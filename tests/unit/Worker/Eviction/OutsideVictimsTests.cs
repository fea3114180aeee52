using Orchestrator.Worker.Eviction;

namespace Orchestrator.Tests.Unit.Worker.Eviction;

/// <summary>One folder stands for the root cgroup.</summary>
public sealed class OutsideVictimsTests : IDisposable
{
    private const string Killed = "3,8,9,-;Out of memory: Killed process 26631 (my java) total-vm:4118kB, anon-rss:2048kB, file-rss:4kB\n";

    private readonly string root = Directory.CreateTempSubdirectory("victims").FullName;

    [Fact]
    public void A_program_is_named_with_its_size_also_if_its_records_come_apart()
    {
        var victims = new OutsideVictims(new([], root, ["memory"], false), "/orch-1");
        Assert.Empty(victims.Find([Summary("global_oom,task_memcg=/system.slice/app.service")]));
        var victim = Assert.Single(victims.Find(["4,7,9,-;eth0: link up\n", Killed, Killed]));
        Assert.Equal(("program my java outside the cluster", 2 << 20), (victim.Name, (int)victim.Bytes));
    }

    [Theory]
    [InlineData("global_oom,task_memcg=/orch-1/c1")]
    [InlineData("oom_memcg=/system.slice/app.service,task_memcg=/system.slice/app.service")]
    public void A_container_and_a_program_at_its_own_limit_are_left_out(string groups) =>
        Assert.Empty(new OutsideVictims(new([], root, ["memory"], false), "/orch-1").Find([Summary(groups), Killed]));

    [Theory]
    [InlineData("memory.oom_control")]
    [InlineData("memory.events.local")]
    public void A_host_that_is_a_cgroup_names_only_the_kills_that_it_has_counted(string counter)
    {
        Directory.CreateDirectory($"{root}/system");
        File.WriteAllText($"{root}/system/{counter}", "oom_kill_disable 0\noom_kill 1\n");
        var victims = new OutsideVictims(
            counter == "memory.oom_control" ? new([new(root, ["memory"])], null, [], false) : new([], root, ["memory"], false), "/orch-1");
        Assert.Single(victims.Find([Summary("oom_memcg=/lab/host1,task_memcg=/lab/host1/system"), Killed]));
        Assert.Empty(victims.Find([Summary("oom_memcg=/lab/host2,task_memcg=/lab/host2/system"), Killed]));
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    private static string Summary(string groups) =>
        $"6,6,9,-;oom-kill:constraint=CONSTRAINT_NONE,nodemask=(null),cpuset=/,mems_allowed=0,{groups},task=my java,pid=26631,uid=0\n";
}
