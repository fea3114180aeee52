using Orchestrator.Runtime.Plugins;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Hosts;
using Orchestrator.Tests.Unit.Runtime.Plugins;

namespace Orchestrator.Tests.Integration.Volumes;

/// <summary>Containers with volumes of a plugin, on a host with a daemon and a shim.</summary>
public sealed class PluginTests
{
    [Fact]
    public async Task A_container_keeps_its_volume_through_a_restart_of_the_daemon_and_gives_it_back()
    {
        var root = Directory.CreateTempSubdirectory("orch-plugin-").FullName;
        try
        {
            Directory.CreateDirectory(Path.Combine(root, "shares"));
            await using var plugin = await FakeVolumePlugin.StartAsync(Path.Combine(root, "nas.sock"), Path.Combine(root, "shares"));
            await using var world = await HostWorld.StartAsync(options => options with { Plugins = new PluginDiscovery(root, []) });
            var id = await world.RunAsync(HostWorld.Script("echo hi > /d/f; until [ -e /d/end ]; do sleep 0.05; done", new HostConfig
            {
                Mounts = [new Mount
                {
                    Type = "volume", Source = "data", Target = "/d", VolumeOptions = new() { DriverConfig = new() { Name = "nas" } },
                }],
            }));
            await world.StopDaemonAsync();
            await world.StartDaemonAsync();
            var mount = Assert.Single(world.Containers.Inspect(id).Mounts);
            Assert.Equal(("nas", Path.Combine(root, "shares", "data")), (mount.Driver, mount.Source));
            await File.WriteAllTextAsync(Path.Combine(mount.Source, "end"), "");
            Assert.Equal(0, (await world.EndAsync(id)).ExitCode);
            await world.Containers.RemoveAsync(id, new(), HostWorld.Soon);
            Assert.Equal("hi\n", await File.ReadAllTextAsync(Path.Combine(root, "shares", "data", "f")));
            Assert.Equal(["Create data", $"Mount data {id}", $"Unmount data {id}"], plugin.Done);
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }
}
