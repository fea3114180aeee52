using Orchestrator.Tests.Unit.Worker.Volumes.Csi;

namespace Orchestrator.Tests.Acceptance.Volumes;

/// <summary>The example stack of cluster volumes on one host, with a plugin that makes real mounts.</summary>
public sealed class ClusterVolumeTests
{
    [Fact]
    public async Task A_cluster_volume_keeps_its_data_through_an_update_and_outlives_its_stack_until_it_is_removed()
    {
        await using var plugin = new FakeCsiPlugin();
        await using var host = await OrchHost.StartAsync(prepare: made => ListenAsync(plugin, made));
        (await host.OrchAsync("swarm", "init")).Succeeded();
        await CliHost.LoadBusyboxAsync(host);
        var lines = Path.Combine(plugin.FolderOf("disk_data"), "lines");

        (await host.OrchAsync("stack", "deploy", "--detach", "-c", CliHost.Example("cluster-volume.yml"), "disk")).Succeeded();
        await Shell.EventuallyAsync("a line in the plugin's folder", () => host.InsideAsync("test", "-s", lines), r => r.ExitCode == 0);
        await UntilStatusAsync(host, "in use (1 node)");
        Assert.Contains("in use by task disk_log.1", (await host.OrchAsync("volume", "rm", "disk_data")).Error, StringComparison.Ordinal);

        (await host.OrchAsync("service", "update", "--detach", "--force", "disk_log")).Succeeded();
        await Shell.EventuallyAsync(
            "a task that finds the lines of the first", () => host.OrchAsync("service", "logs", "--raw", "disk_log"),
            r => r.Output.Split('\n').Any(line => line.StartsWith("found ", StringComparison.Ordinal) && line != "found 0 lines"));

        (await host.OrchAsync("stack", "rm", "disk")).Succeeded();
        await UntilStatusAsync(host, "created");
        Assert.True(File.Exists(lines));
        await Shell.EventuallyAsync("the volume's removal", () => host.OrchAsync("volume", "rm", "disk_data"), r => r.ExitCode == 0);
        await UntilStatusAsync(host, "");
        Assert.False(Directory.Exists(plugin.FolderOf("disk_data")));
        Assert.Equal(
            "CreateVolume ControllerPublishVolume NodeStageVolume NodePublishVolume "
            + "NodeUnpublishVolume NodeUnstageVolume ControllerUnpublishVolume DeleteVolume",
            string.Join(' ', plugin.Calls.Distinct(StringComparer.Ordinal)));
    }

    /// <summary>The plugin mounts in the host's namespace. Each step can be repeated, as the specification demands.</summary>
    private static Task ListenAsync(FakeCsiPlugin plugin, OrchHost host)
    {
        const string Bind = "mkdir -p \"$2\"; grep -qF \" $2 \" /proc/self/mountinfo || mount --bind \"$1\" \"$2\"";
        const string Unbind = "if grep -qF \" $1 \" /proc/self/mountinfo; then umount \"$1\"; fi";
        plugin.Mount = async (source, target) => (await host.InsideAsync("sh", "-ec", Bind, "sh", source, target)).Succeeded();
        plugin.Unmount = async target => (await host.InsideAsync("sh", "-ec", Unbind, "sh", target)).Succeeded();
        return plugin.ListenAsync($"{host.Root}/exec/csi", $"{host.Root}/disks");
    }

    private static Task<ShellResult> UntilStatusAsync(OrchHost host, string status) => Shell.EventuallyAsync(
        $"the status '{status}'", () => host.OrchAsync("volume", "ls", "--cluster", "--format", "{{.Status}}"),
        r => r.ExitCode == 0 && r.Output.Trim() == status);
}
