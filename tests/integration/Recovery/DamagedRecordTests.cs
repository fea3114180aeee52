namespace Orchestrator.Tests.Integration.Recovery;

/// <summary>A damaged file costs what it describes. The journal, whose damage stops a manager, has tests of its own.</summary>
public sealed class DamagedRecordTests : IAsyncLifetime
{
    private OrchHost host = null!;

    private string Data => Path.Combine(host.Root, "data");

    public async ValueTask InitializeAsync() => host = await OrchHost.StartAsync();

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("{\"cut")]
    public async Task A_daemon_starts_whatever_its_records_hold(string content)
    {
        await LoadAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        (await host.OrchAsync("network", "create", "--label", "a=b", "lan")).Succeeded();
        (await host.OrchAsync(
            "run", "-d", "--name", "plain", "--network", "lan", "-v", "data:/data", "-p", "8091:80", "busybox", "sleep", "1000000"))
            .Succeeded();
        (await host.OrchAsync("service", "create", "--name", "web", "-p", "8092:80", "busybox", "sleep", "1000000")).Succeeded();
        await host.StopDaemonAsync();

        // What says which containers and which membership there are comes second: without it the rest would not be looked at.
        Damage(content,
            path => Path.GetFileName(path) != "config.json" && !path.StartsWith(Path.Combine(Data, "swarm"), StringComparison.Ordinal));
        await host.StartDaemonAsync();
        Assert.Contains("plain", (await host.OrchAsync("ps", "-a")).Succeeded().Output, StringComparison.Ordinal);
        await Shell.EventuallyAsync("the service's task", () => host.OrchAsync("service", "ps", "--format", "{{.CurrentState}}", "web"),
            r => r.Output.Contains("Running ", StringComparison.Ordinal));
        await host.StopDaemonAsync();

        Damage(content, _ => true);
        await host.StartDaemonAsync();
        var swarm = (await host.GetAsync("/info")).GetProperty("Swarm");
        Assert.Equal("error", swarm.GetProperty("LocalNodeState").GetString());
        Assert.Contains("node.json cannot be read", swarm.GetProperty("Error").GetString(), StringComparison.Ordinal);
        Assert.Contains("swarm leave --force", (await host.OrchAsync("swarm", "init")).Error, StringComparison.Ordinal);
        await LoadAsync();
        (await host.OrchAsync("run", "--rm", "busybox", "true")).Succeeded();
        (await host.OrchAsync("swarm", "leave", "--force")).Succeeded();
        (await host.OrchAsync("swarm", "init")).Succeeded();
    }

    private async Task LoadAsync()
    {
        var tar = Path.Combine(host.Root, "busybox.tar");
        await File.WriteAllBytesAsync(tar, TestImages.Busybox());
        (await host.OrchAsync("image", "load", "-i", tar)).Succeeded();
    }

    private void Damage(string content, Func<string, bool> chosen)
    {
        string[] others = ["manager", "layers", "content/blobs", "unreadable"];
        var files = Directory.GetFiles(
            Data, "*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint })
            .Where(path => !others.Any(other => path.StartsWith(Path.Combine(Data, other) + "/", StringComparison.Ordinal))
                && !path.Contains("/upper/", StringComparison.Ordinal))
            .ToList();
        Assert.True(files.Count > 10, string.Join('\n', files));
        foreach (var path in files.Where(chosen))
            File.WriteAllText(path, content);
    }
}
