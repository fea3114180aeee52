using Orchestrator.Daemon.Settings;

namespace Orchestrator.Daemon.Host;

/// <summary>The HTTP proxies of the daemon's settings.</summary>
internal static class OutboundProxies
{
    /// <summary>Sets the proxies for this process's calls to registries, and for builds, which read them from the environment.</summary>
    internal static void Use(DaemonOptions options)
    {
        foreach (var (name, proxy) in new[] { ("HTTP_PROXY", options.HttpProxy), ("HTTPS_PROXY", options.HttpsProxy),
            ("NO_PROXY", options.NoProxy) })
        {
            if (proxy is null)
                continue;
            Environment.SetEnvironmentVariable(name, proxy);
            Environment.SetEnvironmentVariable(name.ToLowerInvariant(), proxy); // it would win otherwise
        }
    }
}
