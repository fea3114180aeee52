using System.Net;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>Shows the settings for registries as <c>info</c> does.</summary>
internal static class RegistryInfoView
{
    /// <summary>Registries on the host itself never need a valid certificate.</summary>
    private static readonly string[] LoopbackRanges = ["::1/128", "127.0.0.0/8"];

    internal static RegistryServiceConfig Facts(RegistryOptions options)
    {
        IReadOnlyList<string> mirrors = [.. options.Mirrors.Select(mirror => mirror.TrimEnd('/') + "/")];
        var indexes = options.Insecure.Where(i => !IPNetwork.TryParse(i, out _))
            .ToDictionary(i => i, i => new RegistryIndex { Name = i }, StringComparer.Ordinal);
        indexes[RegistryNames.Hub] = new RegistryIndex
        {
            Name = RegistryNames.Hub, Mirrors = mirrors, Secure = true, Official = true,
        };
        return new RegistryServiceConfig
        {
            InsecureRanges = [.. LoopbackRanges, .. options.Insecure.Where(i => IPNetwork.TryParse(i, out _))],
            IndexConfigs = indexes,
            Mirrors = mirrors,
        };
    }

    /// <summary>A proxy from the daemon's environment, without its password.</summary>
    /// <param name="variable">In capital letters; the same in small ones counts, too.</param>
    internal static string? Proxy(string variable) =>
        Masked(Environment.GetEnvironmentVariable(variable) ?? Environment.GetEnvironmentVariable(variable.ToLowerInvariant()));

    internal static string? Masked(string? proxy) =>
        Uri.TryCreate(proxy, UriKind.Absolute, out var address) && address.UserInfo.Length > 0
            ? proxy!.Replace($"{address.UserInfo}@", "xxxxx:xxxxx@", StringComparison.Ordinal)
            : proxy;
}
