using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Cgroups;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shim.Containers;

namespace Orchestrator.Tests.Unit.Shim;

/// <summary>The shim's freezes and leases, for the container <c>db</c>. Plain files stand for its cgroup of version 2.</summary>
public sealed class FreezerTests : IDisposable
{
    private static readonly TimeSpan Ended = TimeSpan.Zero;
    private static readonly TimeSpan Lasting = BootTimer.Now() + TimeSpan.FromDays(1);
    private static readonly byte[] Request = FreezerJson.FreezeRequest.Write(new("one", ["db"]));
    private readonly string folder = Directory.CreateTempSubdirectory("orch-freezer-").FullName;
    private readonly FakeTimeProvider clock = new();
    private readonly ContainerTable containers = new();
    private LeaseTable leases;
    private FreezerService service;

    public FreezerTests()
    {
        File.WriteAllText(Path.Combine(folder, "cgroup.freeze"), "0");
        File.WriteAllText(Path.Combine(folder, "cgroup.events"), "frozen 1");
        (leases, service) = StartShim();
    }

    private bool IsFrozen => File.ReadAllText(Path.Combine(folder, "cgroup.freeze")) == "1";
    private ContainerFreezer Freezer => containers.Get("db").Freezer;

    public void Dispose()
    {
        leases.Dispose();
        Directory.Delete(folder, recursive: true);
    }

    [Fact]
    public async Task A_daemon_that_dies_during_a_freeze_leaves_nothing_frozen_and_gets_no_instant()
    {
        using var connection = new CancellationTokenSource();
        var freeze = Freeze(connection.Token);
        await connection.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => freeze);
        Assert.False(IsFrozen);
        await Assert.ThrowsAsync<ShimException>(ThawAsync);
    }

    [Fact]
    public async Task A_daemon_that_hangs_during_a_freeze_leaves_nothing_frozen_and_gets_no_instant()
    {
        var freeze = Freeze(CancellationToken.None);
        clock.Advance(FreezerService.MaxFreeze);
        await Assert.ThrowsAsync<ShimException>(() => freeze);
        Assert.False(IsFrozen);
        await Assert.ThrowsAsync<ShimException>(ThawAsync);
    }

    [Fact]
    public async Task Neither_the_end_of_a_freeze_nor_an_unpause_thaws_a_container_without_a_lease()
    {
        var freeze = Freeze(CancellationToken.None);
        Lease("1", Ended);
        await ThawAsync();
        await freeze;
        Freezer.Resume();
        Assert.True(IsFrozen);
        Lease("1", Lasting);
        Assert.False(IsFrozen);
    }

    [Fact]
    public void A_paused_container_stays_paused_when_its_lease_returns()
    {
        Freezer.Pause();
        Lease("1", Ended);
        Lease("1", Lasting);
        Assert.True(IsFrozen && Freezer.IsPaused);
    }

    [Fact]
    public void An_exec_is_refused_with_the_reason_while_the_lease_has_ended()
    {
        Lease("1", Ended);
        var refusal = Assert.Throws<RuntimeException>(() => { _ = Freezer.UntilReleasedAsync(CancellationToken.None); });
        Assert.Contains("no lease for its volume data", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lease_is_shortened_only_by_one_of_another_epoch()
    {
        Lease("1", Lasting);
        Assert.Equal((Lasting, false), (Lease("1", Ended), IsFrozen));
        Assert.Equal((Ended, true), (Lease("2", Ended), IsFrozen));
    }

    [Fact]
    public void The_next_shim_keeps_a_container_frozen_until_its_lease_returns()
    {
        Lease("1", Ended);
        RestartShim();
        Assert.True(IsFrozen && !Freezer.IsPaused);
        Lease("1", Lasting);
        Assert.False(IsFrozen);
    }

    [Fact]
    public void The_next_shim_ends_a_freeze_for_an_instant()
    {
        Freezer.Suspend("one", refusal: null);
        RestartShim();
        Assert.False(IsFrozen);
    }

    [Fact]
    public void A_lease_from_before_a_reboot_does_not_count()
    {
        Lease("1", Lasting);
        File.Move(Directory.GetFiles(folder, "leases-*").Single(), Path.Combine(folder, "leases-last-boot.json"));
        RestartShim();
        Assert.Empty(Directory.GetFiles(folder, "leases-*"));
        Assert.Equal((Ended, true), (Lease("1", Ended), IsFrozen));
    }

    private TimeSpan Lease(string term, TimeSpan until) => leases.Set(new("data", term, ["db"], until)).Until!.Value;

    private Task Freeze(CancellationToken connection)
    {
        var freeze = service.HandleAsync(FreezerOperations.Freeze, Request, _ => ValueTask.CompletedTask, connection);
        Assert.True(IsFrozen);
        return freeze;
    }

    private Task ThawAsync() => service.HandleAsync(FreezerOperations.Thaw, Request, _ => ValueTask.CompletedTask, CancellationToken.None);

    private void RestartShim()
    {
        leases.Dispose();
        (leases, service) = StartShim();
    }

    private (LeaseTable, FreezerService) StartShim()
    {
        containers.Add(new()
        {
            Id = "db", Started = new(1, 1, default), PidFd = new(), Output = null!, Input = null, Settings = new(), Parent = Parent.This,
            Cgroup = Cgroup.Adopt(new() { Path = "db", LegacyDirectories = [], UnifiedDirectory = folder, Writes = [] }),
            StateFiles = new(folder),
        });
        var table = new LeaseTable(folder, containers, new("test", clock, NullLogger.Instance), NullLogger.Instance);
        table.Recover();
        return (table, new(containers, table, clock));
    }
}
