using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Runtime.Plugins;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers.Files;
using Orchestrator.Worker.Volumes;
using Orchestrator.Worker.Volumes.Plan;

namespace Orchestrator.Tests.Unit.Worker.Volumes;

/// <summary>Volumes of a plugin, which is a program of its own.</summary>
public sealed class PluginVolumeTests : IAsyncLifetime
{
    private static readonly CancellationToken None = CancellationToken.None;
    private readonly string root = Directory.CreateTempSubdirectory("orch-pv-").FullName;
    private readonly List<string> events = [];
    private FakeVolumePlugin plugin = null!;

    private string Socket => Path.Combine(root, "sockets", "nas.sock");

    private string Shares => Path.Combine(root, "shares");

    public async ValueTask InitializeAsync()
    {
        foreach (var folder in new[] { "sockets", "shares", "volumes" })
            Directory.CreateDirectory(Path.Combine(root, folder));
        plugin = await FakeVolumePlugin.StartAsync(Socket, Shares);
    }

    public async ValueTask DisposeAsync()
    {
        await plugin.DisposeAsync();
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    public async Task A_plugin_makes_mounts_and_removes_its_volume_and_counts_one_mount_a_container()
    {
        var store = Start();
        var made = await store.CreateAsync(Named("data") with { DriverOpts = new Dictionary<string, string> { ["size"] = "1g" } }, None);
        Assert.Equal(("nas", "global", "", """{"size":"1g"}"""),
            (made.Volume.Driver, made.Volume.Scope, made.Mountpoint, File.ReadAllText(Path.Combine(Shares, "data.options"))));

        await store.HoldAsync(new VolumeCreateRequest { Name = "data" }, "c1", None);
        Assert.Equal(Path.Combine(Shares, "data"), await store.MountAsync("data", "c1", new VolumeUse("/a", false), null));
        // A second place in the same container.
        Assert.Equal(Path.Combine(Shares, "data"), await store.MountAsync("data", "c1", new VolumeUse("/b", false), null));
        await store.MountAsync("data", "c2", null, null);
        Assert.Equal(Path.Combine(Shares, "data"), store.Find("data")!.Mountpoint);
        await store.UnmountAsync("data", "c1", null);
        await store.UnmountAsync("data", "c2", null);
        await store.ReleaseAsync(["data"], "c1");
        await store.RemoveAsync(new("data"), None);

        Assert.Equal(["Create data", "Mount data c1", "Mount data c2", "Unmount data c1", "Unmount data c2", "Remove data"], plugin.Done);
        Assert.Equal(["create data nas", "mount data nas", "mount data nas", "destroy data nas"], events);
        Assert.Empty(Directory.GetDirectories(Path.Combine(root, "volumes")));
    }

    [Fact]
    public async Task Mounts_of_containers_that_ended_while_the_daemon_was_down_are_given_back()
    {
        var store = Start();
        foreach (var container in new[] { "runs", "ended" })
        {
            await store.HoldAsync(Named("data"), container, None);
            await store.MountAsync("data", container, null, null);
        }

        store = Start(new RecoveredVolumeUser("runs", Running: true, ["data"]), new RecoveredVolumeUser("ended", Running: false, ["data"]));
        await store.UnmountAsync("data", "runs", null); // comes after what the start has queued
        Assert.Equal(["Unmount data ended", "Unmount data runs"], plugin.Done[^2..]);
    }

    [Fact]
    public async Task A_mount_that_a_crashed_plugin_did_not_take_back_is_given_back_when_it_is_there_again()
    {
        var store = Start();
        await store.HoldAsync(Named("data"), "c1", None);
        await store.MountAsync("data", "c1", null, null);
        await plugin.DisposeAsync();
        plugin = await FakeVolumePlugin.StartAsync(Socket, Shares);
        await store.UnmountAsync("data", "c1", null);
        Assert.Equal(["Unmount data c1"], plugin.Done);
    }

    [Fact]
    public async Task A_call_without_arguments_has_an_empty_object_for_plugins_that_decode_it()
    {
        await Start().CreateAsync(Named("data"), None);

        Assert.Equal("{}", plugin.Bodies["Capabilities"]);
    }

    [Theory]
    [InlineData(false, "Mount Unmount")]
    [InlineData(true, "")]
    public async Task A_copy_holds_the_volumes_of_a_running_container_and_goes_on_if_the_plugin_refuses(bool refuses, string calls)
    {
        ContainerServices services = null!;
        await using var host = await new FakeHost(wrap: s => services = s with { Volumes = Start() }).StartAsync();
        await services.Volumes.CreateAsync(Named("data"), None);
        await host.Containers.CreateAsync(new() { Image = "app:1", HostConfig = new() { Binds = ["data:/data:nocopy"] } }, "web", None);
        await host.Containers.StartAsync("web", None);
        plugin.Done.Clear();
        if (refuses)
            plugin.Errors["Mount"] = "one mount at a time";

        await using (var hold = new PluginVolumeHold(services))
            await hold.AcquireAsync(host.Containers.TryFind("web")!);

        Assert.Equal(calls, string.Join(' ', plugin.Done.Select(call => call.Split(' ')[0])));
    }

    [Fact]
    public async Task A_plugin_that_is_starting_is_waited_for()
    {
        await plugin.DisposeAsync();
        File.Delete(Socket);
        var making = Start().CreateAsync(Named("data"), None);
        Assert.False(making.IsCompleted);
        plugin = await FakeVolumePlugin.StartAsync(Socket, Shares);
        Assert.Equal("nas", (await making).Volume.Driver);
    }

    [Fact]
    public async Task The_plugin_s_own_words_reach_the_user_and_nothing_half_made_stays()
    {
        var store = Start();
        plugin.Errors["Create"] = "quota exceeded";
        var refused = await Assert.ThrowsAsync<VolumeException>(() => store.CreateAsync(Named("data"), None));
        Assert.Equal((VolumeFault.Failed, "create data: VolumeDriver.Create: quota exceeded"), (refused.Fault, refused.Message));
        Assert.Empty(store.List());

        plugin.Errors.Clear();
        await store.HoldAsync(Named("data"), "c1", None);
        plugin.Errors["Mount"] = "server is gone";
        refused = await Assert.ThrowsAsync<VolumeException>(() => store.MountAsync("data", "c1", null, null));
        Assert.Equal("mount volume data: VolumeDriver.Mount: server is gone", refused.Message);
        Assert.DoesNotContain("Unmount data c1", plugin.Done);
    }

    [Fact]
    public async Task Volumes_that_only_the_plugin_knows_are_listed_used_and_removed()
    {
        Directory.CreateDirectory(Path.Combine(Shares, "theirs"));
        var store = Start();
        await store.CreateAsync(new VolumeCreateRequest { Name = "ours" }, None);
        Assert.Equal(
            ["ours local", "theirs nas"], (await store.ListAllAsync(None)).Volumes.Select(v => $"{v.Volume.Name} {v.Volume.Driver}"));
        Assert.Equal(new DateTimeOffset(2024, 5, 1, 10, 0, 0, TimeSpan.Zero), (await store.FindAsync("theirs", None))!.Volume.Created);

        Assert.False(await store.HoldAsync(new VolumeCreateRequest { Name = "theirs" }, "c1", None));
        Assert.Equal("nas", store.Find("theirs")!.Volume.Driver);
        await store.ReleaseAsync(["theirs"], "c1");
        await store.RemoveAsync(new("theirs"), None);
        Assert.Equal(["Remove theirs"], plugin.Done);
    }

    [Fact]
    public async Task A_plugin_s_name_that_leads_out_of_the_volumes_is_not_taken_over()
    {
        Directory.CreateDirectory(Path.Combine(root, "other"));
        var refused = await Assert.ThrowsAsync<VolumeException>(() => Start().RemoveAsync(new("../other"), None));
        Assert.Equal(VolumeFault.NotFound, refused.Fault);
        Assert.Empty(plugin.Done);
    }

    [Fact]
    public async Task A_name_belongs_to_one_driver()
    {
        var store = Start();
        await store.CreateAsync(new VolumeCreateRequest { Name = "data" }, None);
        var refused = await Assert.ThrowsAsync<VolumeException>(() => store.CreateAsync(Named("data"), None));
        Assert.Equal("create data: conflict: volume name must be unique: driver 'local' already has volume 'data'", refused.Message);
    }

    [Fact]
    public void A_plugin_that_does_not_answer_keeps_its_recorded_volumes_and_one_that_does_decides()
    {
        var recorded = new[] { View("a", "up"), View("b", "up"), View("c", "down"), View("d", "local") };
        var all = VolumeListPlan.Build(
            recorded, [new PluginVolumes("up", [View("a", "up"), View("d", "up"), View("e", "up")]), new PluginVolumes("down", null)]);
        Assert.Equal(["a up", "c down", "d local", "e up"], all.Select(v => $"{v.Volume.Name} {v.Volume.Driver}"));

        static VolumeView View(string name, string driver) =>
            new(new StoredVolume { Name = name, Driver = driver, Created = default }, "", []);
    }

    [Fact]
    public async Task A_plugin_may_respond_with_null()
    {
        plugin.RespondsWithNull = true;
        var store = Start();

        await store.CreateAsync(Named("data"), None);
        await store.RemoveAsync(new("data"), None);

        Assert.Equal(["Create data", "Remove data"], plugin.Done);
    }

    [Fact]
    public async Task The_name_of_a_plugins_volume_is_free_when_another_program_has_removed_the_volume()
    {
        var store = Start();
        await store.CreateAsync(Named("data"), None);
        await Assert.ThrowsAsync<VolumeException>(() => store.CreateAsync(new() { Name = "data", Driver = "local" }, None));

        Directory.Delete(Path.Combine(Shares, "data"));

        Assert.True((await store.CreateAsync(new() { Name = "data", Driver = "local" }, None)).Volume.IsLocal);
    }

    [Fact]
    public async Task A_local_volume_whose_folder_was_deleted_by_hand_can_be_removed()
    {
        var store = Start();
        await store.CreateAsync(new() { Name = "data" }, None);
        Directory.Delete(Path.Combine(root, "volumes", "data"), recursive: true);

        await store.RemoveAsync(new("data"), None);

        Assert.Null(store.Find("data"));
    }

    private static VolumeCreateRequest Named(string name) => new() { Name = name, Driver = "nas" };

    private VolumeStore Start(params RecoveredVolumeUser[] found)
    {
        var store = new VolumeStore(new VolumeStoreOptions
        {
            Root = Path.Combine(root, "volumes"), Time = TimeProvider.System, Log = NullLogger<VolumeStore>.Instance,
            OnEvent = e => events.Add($"{e.Action} {e.Name} {e.Attributes["driver"]}"),
            Plugins = new PluginHost(new PluginDiscovery(Path.Combine(root, "sockets"), []), TimeProvider.System, NullLogger.Instance),
        });
        store.Recover(found);
        return store;
    }
}
