using Orchestrator.Manager.Volumes.State;

namespace Orchestrator.Tests.Simulation.Volumes.Nodes;

/// <summary>The setting <c>failover.after</c>. Each write of the lab's database checks that it is the only writer.</summary>
public sealed class FailoverTimeTests : IDisposable
{
    private readonly DatabaseLab db = new(1, copies: 1) { IsFaultless = false };

    public FailoverTimeTests() => db.Rest();

    [Theory]
    [InlineData("10s", 10)]
    [InlineData("15s", 15)]
    [InlineData(null, 30)]
    [InlineData("2m", 120)]
    public void The_task_runs_on_the_standby_that_long_after_a_power_cut(string? after, int seconds)
    {
        Set(after);
        Assert.InRange(SecondsOfFailover(), seconds - 1, seconds + 1);
    }

    [Theory]
    [InlineData("10s", 10)]
    [InlineData("11s", 11)]
    [InlineData(null, 30)]
    public void The_failover_resumes_after_a_restart_of_the_daemon(string? after, int seconds)
    {
        Set(after);
        db.Primary.StopDaemon();
        Assert.NotNull(db.Lab.State.Nodes[db.Primary.Id].Status.Stop?.FailoverSuspendedAt);
        db.Primary.Start();
        db.Lab.Until(
            _ => db.Primary.IsFrozen || db.Lab.State.Nodes[db.Primary.Id].Status.Stop is null, TimeSpan.FromSeconds(10),
            "the suspension has ended");
        Assert.False(db.Primary.IsFrozen);
        db.Lab.RunFor(TimeSpan.FromSeconds(20));
        Assert.InRange(SecondsOfFailover(), seconds - 1, seconds + 1);
    }

    [Fact]
    public void A_rollback_of_the_setting_brings_back_the_long_lease_and_the_default_time()
    {
        Set("10s");
        db.RollBack();
        db.Lab.RunFor(TimeSpan.FromSeconds(20));
        Assert.Null(db.Volume.ShortLease);
        Assert.InRange(SecondsOfFailover(), 29, 31);
    }

    [Fact]
    public void A_shorter_cut_causes_no_failover()
    {
        Set("10s");
        CutPrimary();
        db.Lab.RunFor(TimeSpan.FromSeconds(6));
        Assert.True(db.Primary.IsFrozen);
        db.Isolated.Clear();
        db.Lab.Heal();
        db.Lab.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal((1UL, 1), (db.Volume.Epoch, db.Primary.Writers));
    }

    [Fact]
    public void A_failover_waits_for_the_lease_from_before_the_setting()
    {
        db.SetFailoverAfter("10s");
        db.Lab.Until(_ => db.Volume.ShortLease is not null, TimeSpan.FromSeconds(1), "the record has the setting");
        CutPrimary();
        AwaitFailover();
    }

    [Fact]
    public void A_failover_waits_for_the_lease_that_the_primary_had_before_a_move()
    {
        Set("10s");
        db.Lab.Do(now => new MoveVolume("data", db.Volume.Standbys[0], 0) { At = now });
        db.Lab.Until(_ => db.Volume.Epoch == 2 && db.IsAtRest, TimeSpan.FromMinutes(1), "the volumes have moved");
        CutPrimary();
        AwaitFailover();
    }

    public void Dispose() => db.Dispose();

    private void Set(string? after)
    {
        db.SetFailoverAfter(after);
        db.Lab.RunFor(TimeSpan.FromSeconds(20));
    }

    private double SecondsOfFailover()
    {
        var cutAt = db.Lab.Now;
        db.Primary.PowerOff();
        AwaitFailover();
        return (db.Lab.Now - cutAt).TotalSeconds;
    }

    private void CutPrimary()
    {
        db.Isolated.Add(db.Primary.Id);
        db.Lab.CutNode(db.Primary.Number);
    }

    private void AwaitFailover()
    {
        var former = db.Primary;
        db.Lab.Until(_ => db.Primary != former && db.Primary.Writers == 1, TimeSpan.FromMinutes(3), "the standby has taken over");
        Assert.Equal(0, former.Writers);
    }
}
