using Orchestrator.Linux;

namespace Orchestrator.Tests.Acceptance.Apps;

/// <summary>The folder of the stack <c>app</c> on a laptop. It lies below <c>/run</c>, which no host of a lab sees.</summary>
internal sealed class AppFolder : IDisposable
{
    /// <summary>The keys of a service that runs until it is stopped.</summary>
    internal const string Idle = "image: busybox:latest, init: true, command: [sleep, 1d]";

    internal const string Deploy = "stack deploy --resolve-image never -c compose.yml app";

    private readonly string top = Directory.CreateDirectory($"/run/orch-test-{Guid.NewGuid():N}").FullName;

    internal AppFolder(LabCluster lab, string compose)
    {
        Local = CommandRunner.Machine.With($"env -C {top}");
        Orch = Local with { Prefix = [.. Local.Prefix, .. lab.Orch().Prefix] };
        Write("compose.yml", compose);
    }

    /// <summary>Runs programs in the folder.</summary>
    internal CommandRunner Local { get; }

    internal CommandRunner Orch { get; }

    internal string At(string name) => Path.Combine(top, name);

    internal void Write(string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(At(name))!);
        File.WriteAllText(At(name), text);
    }

    internal Task DeployAsync(string pattern = "") => Orch.ShowsAsync(Deploy, pattern);

    internal Task RefusedAsync(string pattern) => Orch.RefusedAsync(Deploy, pattern);

    internal void Edit(string old, string text) =>
        Write("compose.yml", File.ReadAllText(At("compose.yml")).Replace(old, text, StringComparison.Ordinal));

    internal Task<string> ExecAsync(string service, string script) => Orch.RunAsync($"exec app_{service} sh -ec '{script}'");

    internal Task EventuallyAsync(string service, string script, string pattern) =>
        Orch.EventuallyAsync($"exec app_{service} sh -ec '{script}'", pattern);

    public void Dispose() => FileTree.Delete(top);
}
