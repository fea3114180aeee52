namespace Orchestrator.Cli.Commands.Nodes.Hosts;

/// <summary>The scripts and files for remote hosts that this program contains.</summary>
internal static class HostScripts
{
    internal static Stream Open(string name) => typeof(HostScripts).Assembly.GetManifestResourceStream($"hosts/{name}")
        ?? throw new InvalidOperationException($"this build of orch does not contain {name}");

    internal static string Read(string name)
    {
        using var reader = new StreamReader(Open(name));
        return reader.ReadToEnd();
    }
}
