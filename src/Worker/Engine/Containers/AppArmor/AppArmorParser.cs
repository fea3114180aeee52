using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Engine.Containers.Plan;

namespace Orchestrator.Worker.Engine.Containers.AppArmor;

/// <summary>Loads the default profile with the host's <c>apparmor_parser</c>, because the kernel takes only compiled profiles.</summary>
public static class AppArmorParser
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>Loads the profile under another name and removes it again. Returns the reason if that fails.</summary>
    public static async Task<string?> TryAsync(string name) => await RunAsync("--replace", name) ?? await RunAsync("--remove", name);

    /// <summary>Returns the reason if the profile was not loaded.</summary>
    internal static Task<string?> LoadAsync() => RunAsync("--replace", AppArmorPlan.DefaultProfile);

    /// <summary>The reason why no profile can be loaded on this host; null if an attempt is worthwhile.</summary>
    internal static string? UnsupportedReason() =>
        !SecurityModules.HasAppArmorFiles() ? "securityfs is not mounted on /sys/kernel/security"
        : FindProgram() is null ? "apparmor_parser is not installed (package apparmor)"
        : null;

    private static string? FindProgram() => Array.Find(["/usr/sbin/apparmor_parser", "/sbin/apparmor_parser"], File.Exists);

    private static async Task<string?> RunAsync(string action, string name)
    {
        if (UnsupportedReason() is { } unsupportedReason)
            return unsupportedReason;
        try
        {
            var parser = new ChildProcess([FindProgram()!, action, "--skip-cache", "--quiet"]) { Input = await ProfileAsync(name) };
            var exit = await parser.RunAsync(Timeout, TimeProvider.System, CancellationToken.None);
            return exit.Code == 0 ? null : $"apparmor_parser ended with code {exit.Code}: {exit.Errors.Trim().ReplaceLineEndings(" ")}";
        }
        catch (IOException error)
        {
            return $"apparmor_parser failed: {error.Message}";
        }
    }

    private static async Task<string> ProfileAsync(string name)
    {
        using var reader = new StreamReader(typeof(AppArmorParser).Assembly.GetManifestResourceStream("apparmor/orch-default")!);
        return (await reader.ReadToEndAsync(CancellationToken.None)).Replace(AppArmorPlan.DefaultProfile, name, StringComparison.Ordinal);
    }
}
