using Orchestrator.Tests.Acceptance.Apps;

namespace Orchestrator.Tests.Acceptance.SharedFolders;

/// <summary>The service <c>web</c> with a task on each host, and the shared folder <c>uploads</c>.</summary>
internal static class FolderScene
{
    internal const string Mount = "/run/orch/shares/mounts/app_uploads";

    internal static string Client => Checkout.At("tests/acceptance/SharedFolders/Scripts/client.py");

    /// <summary>Each task has the host's programs below <c>/host</c>.</summary>
    internal static async Task<AppFolder> DeployAsync(LabCluster lab, string settings = "")
    {
        var app = new AppFolder(lab, $$"""
            services:
              web: { {{AppFolder.Idle}}, restart: always, stop_grace_period: 1s, volumes: ['/:/host:ro', uploads:/host/mnt],
                     deploy: {mode: global, update_config: {monitor: 1s} } }
            volumes:
              uploads: {x-orch: {data: shared{{settings}} } }
            """);
        await app.DeployAsync();
        return app;
    }

    internal static Task<string> PrimaryAsync(LabCluster lab) => lab.Orch().RunAsync("volume ls --owned --format {{.Node}}");

    internal static Task<string> ContainerAsync(LabCluster lab, string host) => lab.Orch(host).RunAsync("ps -q");

    /// <summary>Returns the container on the host, once a program in it has the lock.</summary>
    internal static async Task<string> HoldLockAsync(LabCluster lab, string host)
    {
        var container = await ContainerAsync(lab, host);
        await lab.Orch(host).RunAsync($"exec -d {container} chroot /host flock /mnt/lock sh -c 'echo held >/mnt/{container}; sleep 1d'");
        await lab.Inside(host).EventuallyAsync($"cat {Mount}/{container}", "held");
        return container;
    }

    internal static async Task SignalAsync(LabCluster lab, string host, string signal, string program) =>
        await lab.Inside(host).RunAsync($"kill -{signal} {await lab.Inside(host).RunAsync($"pgrep -f '{program}'")}");
}
