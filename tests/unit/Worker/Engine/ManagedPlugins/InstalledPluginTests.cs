using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Orchestrator.Files.Archives;
using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Unit.Runtime.Plugins;
using Orchestrator.Tests.Unit.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.Containers;
using Orchestrator.Worker.Engine.ManagedPlugins;

namespace Orchestrator.Tests.Unit.Worker.Engine.ManagedPlugins;

/// <summary>Managed plugins on a host whose runtime is a list. The program behind a plugin's socket is the test's own.</summary>
public sealed class InstalledPluginTests : IAsyncLifetime
{
    private readonly FakeHost host;
    private ContainerServices services = null!;
    private string? user;

    public InstalledPluginTests() => host = new FakeHost(wrap: given => services = given);

    private string ExecRoot => Path.Combine(host.Root, "x");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => host.DisposeAsync();

    [Fact]
    public async Task An_enabled_plugin_is_found_by_its_name_started_again_and_kept_by_the_next_daemon()
    {
        var plugins = Start();
        await CreateAsync(plugins, "nas");
        Assert.Null(plugins.FindLocation("nas"));
        await using var program = await EnableAsync(plugins);
        using var found = new PluginHost(new PluginDiscovery(host.Root, []), TimeProvider.System, NullLogger.Instance)
        {
            Managed = plugins.FindLocation,
        };
        Assert.Equal("nas:latest", (await found.GetAsync("nas:latest", "VolumeDriver", CancellationToken.None)).Name);

        using var stop = new CancellationTokenSource();
        var watching = plugins.WatchAsync(stop.Token);
        var id = Assert.Single(host.Runtime.Requests).Key;
        host.Runtime.Requests.Clear();
        host.Runtime.Exit(id, 1);
        await FakeHost.UntilAsync(() => host.Runtime.Requests.ContainsKey(id), "the program runs again");
        await stop.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        host.Runtime.Requests.Clear();
        await host.StartAsync(); // removes unknown containers
        var next = Start();
        await next.RecoverAsync();
        Assert.Empty(host.Runtime.Requests);
        Assert.True(Assert.Single(next.List()).Enabled);
    }

    [Fact]
    public async Task A_plugin_that_ends_soon_after_each_start_waits_longer_each_time_until_it_has_worked()
    {
        var plugins = Start();
        await CreateAsync(plugins, "nas");
        await using var program = await EnableAsync(plugins);
        var (id, request) = Assert.Single(host.Runtime.Requests);
        var clock = new NotedTime();
        var starts = 0;
        using var stop = new CancellationTokenSource();
        var watching = new PluginRestarts(services with { Time = clock }, async _ =>
        {
            await host.Runtime.DeleteAsync(id, CancellationToken.None);
            await host.Runtime.StartAsync(request, CancellationToken.None);
            Interlocked.Increment(ref starts);
        }).WatchAsync(stop.Token);
        for (var end = 1; end <= 5; end++)
        {
            if (end == 5)
                clock.Pass(TimeSpan.FromMinutes(1));
            host.Runtime.Exit(id, 1);
            await FakeHost.UntilAsync(() => Volatile.Read(ref starts) == end, "the program is started again");
        }

        await stop.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Equal([1, 2, 4, 8, 1], clock.Waits);
    }

    [Fact]
    public async Task A_plugin_in_use_stays_enabled_unless_it_is_forced()
    {
        var plugins = Start();
        await CreateAsync(plugins, "nas");
        await using var program = await EnableAsync(plugins);
        user = "volume data";
        var refused = await Assert.ThrowsAsync<ApiException>(() => plugins.DisableAsync("nas", force: false));
        Assert.Equal((409, "plugin nas:latest is in use by volume data"), (refused.Status, refused.Message));
        await plugins.DisableAsync("nas", force: true);
        Assert.Empty(await host.Runtime.ListAsync(CancellationToken.None));
        await plugins.RemoveAsync("nas", force: true);
        Assert.Empty(Directory.GetDirectories(Path.Combine(host.Root, "plugins")));
    }

    [Fact]
    public async Task Nothing_stays_of_a_plugin_that_cannot_be_created_and_no_program_of_one_that_does_not_listen()
    {
        var plugins = Start();
        await Assert.ThrowsAsync<ImageException>(() => plugins.CreateAsync("nas", Archive("{}"), CancellationToken.None));
        Assert.Empty(Directory.GetDirectories(Path.Combine(host.Root, "plugins")));
        await CreateAsync(plugins, "nas");
        Assert.Equal(409, (await Assert.ThrowsAsync<ApiException>(() => CreateAsync(plugins, "nas:latest"))).Status);

        var refused = await Assert.ThrowsAsync<ApiException>(() => plugins.EnableAsync("nas", seconds: 1));
        Assert.StartsWith("plugin nas:latest does not listen on nas.sock: its output is in ", refused.Message, StringComparison.Ordinal);
        Assert.Empty(await host.Runtime.ListAsync(CancellationToken.None));
        Assert.False(plugins.Find("nas").Enabled);
    }

    [Fact]
    public async Task A_start_ends_installations_and_upgrades_that_a_crash_interrupted()
    {
        var root = Path.Combine(host.Root, "plugins");
        var plugins = Start();
        await CreateAsync(plugins, "renamed");
        await CreateAsync(plugins, "loading");
        var (renamed, loading) = (Path.Combine(root, plugins.Find("renamed").Id), Path.Combine(root, plugins.Find("loading").Id));
        Directory.Move(renamed, renamed + ".new"); // its old version has been renamed
        Directory.CreateDirectory(renamed + ".old");
        Directory.CreateDirectory(loading + ".new");
        Directory.CreateDirectory(Path.Combine(root, "half", "rootfs"));

        var next = Start();
        await next.RecoverAsync();
        Assert.Equal(["loading:latest", "renamed:latest"], next.List().Select(plugin => plugin.Name).Order(StringComparer.Ordinal));
        Assert.Equal(2, Directory.GetDirectories(root).Length);
    }

    private InstalledPlugins Start() => new(services, Path.Combine(host.Root, "plugins"), ExecRoot, _ => Task.FromResult(user));

    private static Task CreateAsync(InstalledPlugins plugins, string name) =>
        plugins.CreateAsync(name,
            Archive("""{"entrypoint": ["/nas"], "interface": {"socket": "nas.sock", "types": ["docker.volumedriver/1.0"]}}"""),
            CancellationToken.None);

    private async Task<FakeVolumePlugin> EnableAsync(InstalledPlugins plugins)
    {
        var enabling = plugins.EnableAsync("nas", seconds: 60);
        await FakeHost.UntilAsync(() => !host.Runtime.Requests.IsEmpty || enabling.IsCompleted, "the program is started");
        var program = await FakeVolumePlugin.StartAsync(
            Path.Combine(ExecRoot, "plugins", plugins.Find("nas").Id[..12], "nas.sock"), host.Root);
        await enabling;
        return program;
    }

    private static MemoryStream Archive(string config)
    {
        var archive = new MemoryStream();
        var tar = new TarComposer(archive);
        var bytes = Encoding.UTF8.GetBytes(config);
        tar.Write(new TarEntry { Name = "config.json", Kind = TarKind.Regular, Mode = 0x1a4, Size = bytes.Length },
            new MemoryStream(bytes));
        tar.Finish();
        archive.Position = 0;
        return archive;
    }

    /// <summary>Records each wait, in seconds, and ends it at once.</summary>
    private sealed class NotedTime : TimeProvider
    {
        private long now;

        internal List<double> Waits { get; } = [];

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => now;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits.Add(dueTime.TotalSeconds);
            Pass(dueTime);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }

        internal void Pass(TimeSpan time) => now += time.Ticks;
    }
}
