using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Shared.Model.Volumes;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Agent.Volumes;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Owned;

namespace Orchestrator.Tests.Unit.Worker.Volumes;

/// <summary>The store's operations on the owned volume <c>data</c>.</summary>
public sealed class OwnedStoreTests : IDisposable
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly KeptCopy Source = new("data", "id", 1, FormerCopyKind.Source);
    private static readonly KeptCopy Diverged = Source with { Kind = FormerCopyKind.Diverged };
    private readonly string root = Directory.CreateTempSubdirectory("orch-owned-").FullName;
    private VolumeStore store;

    public OwnedStoreTests() => store = Start();

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public async Task A_claim_keeps_the_files_and_outlasts_the_daemon()
    {
        await FillAsync("row");
        await store.ClaimAsync(new() { Name = "data" }, new("id", 2));
        store = Start();
        Assert.True(store.Find("data")!.Volume.Owner is { Id: "id", Epoch: 2, BeganEmpty: false });
        Assert.Equal("row", Read("data"));
    }

    [Fact]
    public async Task A_retired_copy_never_replaces_an_earlier_one()
    {
        await FillAsync("first");
        Assert.Equal("data.diverged-1", await store.RetireAsync(Diverged));
        await FillAsync("second");
        Assert.Equal("data.diverged-1.2", await store.RetireAsync(Diverged));
        Assert.Equal((null, "first", "second"), (store.Find("data"), Read("data.diverged-1"), Read("data.diverged-1.2")));
    }

    [Fact]
    public async Task A_retirement_that_a_crash_has_interrupted_is_finished_at_the_next_start()
    {
        await FillAsync("row");
        new VolumeFolder(root, "data").Save(KeptVolumePlan.Mark(store.Find("data")!.Volume, Diverged) with { Name = "data.diverged-1" });
        store = Start();
        Assert.Equal((null, "row"), (store.Find("data"), Read("data.diverged-1")));
    }

    [Fact]
    public async Task A_mounted_volume_is_not_retired()
    {
        await FillAsync("row");
        await store.MountAsync("data", "c1", new("/d", ReadOnly: true), null);
        Assert.Equal(VolumeFault.Conflict, (await Assert.ThrowsAsync<VolumeException>(() => store.RetireAsync(Diverged))).Fault);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_source_of_a_move_is_discarded_unless_a_container_may_have_written_it(bool readOnly)
    {
        await FillAsync("row");
        var name = await store.RetireAsync(Source);
        await store.MountAsync(name, "c1", new("/d", readOnly), null);
        await store.UnmountAsync(name, "c1", null);
        Assert.Equal(readOnly, await store.DiscardKeptAsync(name, ConfirmSourcesExcept(), None));
    }

    [Fact]
    public async Task Files_are_discarded_only_with_a_confirmation_and_only_in_a_kept_copy()
    {
        await FillAsync("row");
        Assert.False(await store.DiscardEmptyAsync("data"));
        Assert.False(await store.DiscardKeptAsync("data", ConfirmSourcesExcept(), None));
        var name = await store.RetireAsync(Source);
        Assert.False(await store.DiscardKeptAsync(name, ConfirmSourcesExcept(name), None));
        Assert.Equal("row", Read(name));
    }

    [Fact]
    public async Task A_volume_that_its_guard_withholds_is_neither_created_nor_mounted()
    {
        store.Guards["data"] = new Guard { Refusal = "it is moving" };
        Assert.False(await store.HoldAsync(new() { Name = "data" }, "c1", None));
        var refused = await Assert.ThrowsAsync<VolumeException>(() => store.MountAsync("data", "c1", null, null));
        Assert.Equal((null, "it is moving"), (store.Find("data"), refused.Message));
    }

    [Fact]
    public async Task A_prune_leaves_kept_copies_and_the_volumes_of_services()
    {
        await FillAsync("old");
        await store.RetireAsync(Diverged);
        await FillAsync("new");
        await store.CreateAsync(new() { Name = "unused" }, None);
        store.Guards["data"] = new Guard { IsInUse = true };
        Assert.Equal(["unused"], (await store.PruneAsync(named: true, new(), _ => false, None)).Removed);
    }

    [Fact]
    public async Task No_container_mounts_a_volume_while_it_is_locked_for_an_instant()
    {
        await FillAsync("row");
        var released = new TaskCompletionSource();
        Assert.Empty(await store.LockAsync("data", released.Task, None));
        var mounting = store.MountAsync("data", "c1", null, null);
        Assert.False(mounting.IsCompleted);
        released.SetResult();
        Assert.Equal(store.MountpointOf("data"), await mounting);
    }

    [Fact]
    public async Task A_part_of_a_copy_can_be_kept_as_a_volume()
    {
        var folder = store.OwnedFolderOf("data");
        Assert.False(folder.ReceivedCopy.HasFiles);
        await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory(folder.ReceivedCopy.Folder.Data).FullName, "file"), "part", None);
        Assert.True(folder.ReceivedCopy is { HasFiles: true, Mark: null });
        var kept = new StoredVolume { Name = "data", Created = default, Kept = Diverged };
        folder.StageReceived(kept);
        Assert.Equal("part", Read(await store.KeepCopyAsync(folder.Staging, kept, Diverged)));
    }

    [Fact]
    public async Task A_prune_in_a_cluster_leaves_what_the_managers_need_and_what_has_lost_its_owner()
    {
        await FillAsync("row");
        await store.AmendAsync("data", volume => volume with { Owner = null, FormerOwner = volume.Owner });
        await store.CreateAsync(new() { Name = "idle" }, None);
        await store.CreateAsync(new() { Name = "unused" }, None);
        store.OnlyCopies = (_, _) => throw new RpcException(RpcStatus.Unavailable, "no leader");
        await Assert.ThrowsAsync<VolumeException>(() => store.PruneAsync(named: true, new(), _ => false, None));
        Assert.Empty((await store.PruneAsync(named: false, new(), _ => false, None)).Removed);
        ManagersNeed("idle");
        Assert.Equal(["unused"], (await store.PruneAsync(named: true, new(), _ => false, None)).Removed);
    }

    [Fact]
    public async Task A_volume_that_a_service_names_is_guarded_once_it_has_files()
    {
        var services = new ServiceVolumes(store, TimeProvider.System);
        await store.CreateAsync(new() { Name = "data" }, None);
        ManagersNeed("data");
        Assert.False(await services.HasDataOfServiceAsync("data", None));
        await FillAsync("row");
        Assert.True(await services.HasDataOfServiceAsync("data", None));
        ManagersNeed("other");
        Assert.False(await services.HasDataOfServiceAsync("data", None));
    }

    [Theory]
    [InlineData(RpcStatus.Unavailable, true, true)]
    [InlineData(RpcStatus.Unavailable, false, false)]
    [InlineData(RpcStatus.PermissionDenied, true, false)]
    public async Task Without_a_manager_the_records_of_a_member_guard_a_volume(RpcStatus status, bool isRecorded, bool isGuarded)
    {
        await FillAsync("row");
        store.Guards["data"] = new Guard { IsInUse = isRecorded };
        store.OnlyCopies = (_, _) => throw new RpcException(status, "no response");
        Assert.Equal(isGuarded, await new ServiceVolumes(store, TimeProvider.System).HasDataOfServiceAsync("data", None));
    }

    [Fact]
    public async Task The_removal_of_a_container_takes_neither_an_owned_volume_nor_a_kept_copy_with_it()
    {
        await FillAsync("old");
        var kept = await store.RetireAsync(Diverged);
        await FillAsync("row");
        await store.ClaimAsync(new() { Name = "data" }, new("id", 2));

        Assert.False(await store.RemoveUnusedAsync("data", None));
        Assert.False(await store.RemoveUnusedAsync(kept, None));

        Assert.Equal(("row", "old"), (Read("data"), Read(kept)));
        Assert.True(await store.RemoveUnusedAsync(new RemovalOrder(kept), None));
    }

    [Fact]
    public async Task An_unwritten_copy_goes_only_after_it_is_retired_and_while_no_container_uses_it()
    {
        await FillAsync("deployed");
        Assert.False(await store.DiscardUnwrittenAsync(new("data")));
        var kept = await store.RetireAsync(Diverged);
        await store.HoldAsync(new() { Name = kept }, "reader", None);
        Assert.False(await store.DiscardUnwrittenAsync(new(kept)));
        await store.ReleaseAsync([kept], "reader");

        Assert.True(await store.DiscardUnwrittenAsync(new(kept)));
        Assert.Empty(store.List());
    }

    [Fact]
    public async Task Only_confirmed_sources_give_way_and_no_more_than_needed()
    {
        foreach (var copy in new[] { Diverged, Source, Source with { Epoch = 2 }, Source with { Epoch = 3 } })
        {
            await FillAsync("row");
            await store.RetireAsync(copy);
        }

        await store.Sources.FreeUntilAsync(_ => false, None);
        store.ConfirmSource = ConfirmSourcesExcept("data.moved-1");
        Assert.Equal(2 * "row".Length, store.Sources.Spare.Measure());
        await store.Sources.FreeUntilAsync(_ => store.List().Count < 4, None);
        Assert.Equal(["data.diverged-1", "data.moved-1", "data.moved-3"], store.List().Select(view => view.Volume.Name));
    }

    [Fact]
    public async Task An_internal_copy_is_listed_and_is_removed_only_when_no_role_needs_it()
    {
        var (folder, copies) = (store.OwnedFolderOf("data"), store.InternalCopies);
        Directory.CreateDirectory(folder.ReceivedCopy.Folder.Data);
        Directory.CreateDirectory(Path.Combine(folder.CreateWork(), "snapshot"));
        store.Guards["data"] = new Guard { HasBackups = true };
        Assert.Equal([("data@replica", true), ("data@backup-base", true)], copies.List().Select(copy => (copy.Name, copy.IsInUse)));
        Assert.Null(copies.Find("../.owned/data@replica"));
        store.Guards["data"] = new Guard();
        await copies.RemoveAsync(new("data@backup-base"));
        await Assert.ThrowsAsync<VolumeException>(() => copies.RemoveAsync(new("data@replica")));
        store.Guards.Clear();
        await copies.RemoveAsync(new(Assert.Single(copies.List()).Name));
        Assert.Empty(copies.List());
    }

    [Fact]
    public async Task The_inventory_has_the_volumes_without_an_owner_and_changes_only_with_them()
    {
        await FillAsync("row");
        var inventory = new VolumeInventory(store, container => $"service of {container}", TimeProvider.System);
        Assert.Null(inventory.Current);
        await store.HoldAsync(new() { Name = (await store.CreateAsync(new(), None)).Volume.Name }, "c1", None);
        var seed = await store.CreateAsync(new() { Name = "seed" }, None);
        Assert.Equal((true, false), (inventory.Refresh(), inventory.Refresh()));
        await File.WriteAllTextAsync(Path.Combine(seed.Mountpoint, "file"), "row", None);
        Assert.True(inventory.Refresh());
        Assert.True(inventory.Current is { Plain: [{ Name: "seed", HasFiles: true }], AnonymousUsers: ["service of c1"] });

        var options = new Dictionary<string, string> { ["type"] = "none", ["o"] = "bind", ["device"] = root };
        await store.CreateAsync(new() { Name = "share", DriverOpts = options }, None);
        Assert.True(inventory.Refresh());
        Assert.True(inventory.Current is { Plain: [{ Name: "seed" }], Devices: ["share"] });
    }

    private static KeptCopyCheck ConfirmSourcesExcept(string? unconfirmed = null) => (kept, _) => Task.FromResult(
        kept.Kept!.Kind == FormerCopyKind.Source && kept.Name != unconfirmed ? new CopyConfirmation(kept.Name, new("primary")) : null);

    private void ManagersNeed(string volume) => store.OnlyCopies = (_, _) => Task.FromResult<IReadOnlyList<string>?>([volume]);

    private async Task FillAsync(string text)
    {
        await store.ClaimAsync(new() { Name = "data" }, new("id", 1));
        await File.WriteAllTextAsync(Path.Combine(store.MountpointOf("data"), "file"), text, None);
    }

    private string Read(string volume) => File.ReadAllText(Path.Combine(store.Find(volume)!.Mountpoint, "file"));

    private VolumeStore Start()
    {
        var started = new VolumeStore(new() { Root = root, Time = TimeProvider.System, Log = NullLogger<VolumeStore>.Instance });
        started.Recover([]);
        return started;
    }

    private sealed class Guard : IVolumeGuard
    {
        public bool HasFilesOrder => false;

        public string? Refusal { get; init; }
        public bool IsInUse { get; init; }
        public bool HasBackups { get; init; }

        public TimeSpan FrozenTime => TimeSpan.Zero;

        public Task MountingAsync(string container) => Task.CompletedTask;

        public void Removing(StoredVolume volume)
        {
        }

        public void Changed()
        {
        }
    }
}
