namespace Orchestrator.Tests.Acceptance.Library;

/// <summary>Commands in a lab that must succeed. Each returns its trimmed output.</summary>
internal static class LabCommands
{
    /// <summary>Runs the command line against a host's daemon.</summary>
    internal static async Task<string> RunAsync(this LabCluster lab, string host, params string[] arguments) =>
        (await lab.OrchAsync(host, arguments)).Succeeded().Output.Trim();

    internal static async Task<string[]> LinesAsync(this LabCluster lab, string host, params string[] arguments) =>
        (await lab.RunAsync(host, arguments)).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Runs a shell script in a host, outside of its containers.</summary>
    internal static async Task<string> ScriptAsync(this LabCluster lab, string host, string script) =>
        (await lab.InsideAsync(host, "sh", "-ec", script)).Succeeded().Output.Trim();

    /// <summary>Deploys the text of a stack file.</summary>
    internal static async Task<string> DeployAsync(this LabCluster lab, string host, string stack, string text, params string[] flags)
    {
        using var folder = new ScratchFolder();
        await File.WriteAllTextAsync(folder.At("stack.yml"), text);
        return await lab.RunAsync(host, ["stack", "deploy", "--compose-file", folder.At("stack.yml"), .. flags, stack]);
    }
}
