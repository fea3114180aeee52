namespace Orchestrator.Tests.Support;

/// <summary>A host with a cluster of one and busybox loaded, as a person has it before the first stack.</summary>
internal static class CliHost
{
    internal static async Task<OrchHost> StartAsync()
    {
        var host = await OrchHost.StartAsync();
        try
        {
            (await host.OrchAsync("swarm", "init")).Succeeded();
            await LoadBusyboxAsync(host);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    internal static async Task LoadBusyboxAsync(OrchHost host)
    {
        var archive = Path.Combine(host.Root, "busybox.tar");
        await File.WriteAllBytesAsync(archive, TestImages.Busybox());
        (await host.OrchAsync("image", "load", "-i", archive)).Succeeded();
    }

    /// <summary>Writes a stack file of the given name and text, and returns its path.</summary>
    internal static async Task<string> WriteAsync(OrchHost host, string name, string text)
    {
        var path = Path.Combine(host.Root, name);
        await File.WriteAllTextAsync(path, text);
        return path;
    }

    /// <summary>A file of the repository's examples.</summary>
    internal static string Example(string name) => Checkout.At($"examples/stacks/{name}");
}
