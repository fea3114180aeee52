using Orchestrator.Tests.Histories;

namespace Orchestrator.Tests.Acceptance.Histories;

/// <summary>A registry with a database's image. Each host of the lab reaches it on its own loopback address, so it needs no TLS.</summary>
internal sealed class LabRegistry(LabCluster lab)
{
    private readonly Dictionary<string, string> processes = [];
    private bool hasImage;

    /// <summary>Starts it on the hosts where it does not run.</summary>
    internal async Task StartAsync()
    {
        var settings = $"{lab.Root}/registry.yml";
        await File.WriteAllTextAsync(settings, $$"""
            version: 0.1
            http: {addr: "127.0.0.1:5000"}
            storage: {filesystem: {rootdirectory: {{lab.Root}}/registry} }
            """);
        foreach (var host in lab.Hosts.Where(host => !processes.ContainsKey(host)))
        {
            processes[host] = await lab.Inside(host).SpawnAsync($"docker-registry serve {settings}");
            await lab.Inside(host).EventuallyAsync("curl -fsS --noproxy * http://127.0.0.1:5000/v2/");
        }

        if (!hasImage)
            await PushAsync(0);
    }

    internal async Task PushAsync(int number)
    {
        var orch = lab.Orch();
        await orch.WithInput($"FROM {ComposeFile.Image}\nVOLUME /app/db\nENV PUSHED={number}")
            .RunAsync($"build -q -t {ComposeFile.DatabaseImage} -");
        await orch.RunAsync($"push {ComposeFile.DatabaseImage}");
        await orch.RunAsync($"rmi {ComposeFile.DatabaseImage}");
        hasImage = true;
    }

    internal async Task StopAsync()
    {
        foreach (var host in lab.Hosts)
            await StopAsync(host);
    }

    internal async Task StopAsync(string host)
    {
        if (processes.Remove(host, out var pid))
            await lab.Inside(host).RunAsync($"kill -KILL {pid}");
    }
}
