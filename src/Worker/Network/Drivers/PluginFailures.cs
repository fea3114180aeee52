using Orchestrator.Runtime.Plugins;

namespace Orchestrator.Worker.Network.Drivers;

/// <summary>Describes the failure of a plugin, with the network and the driver, for the user who asked for the network.</summary>
internal static class PluginFailures
{
    /// <param name="subject">As in <c>network lan</c>.</param>
    internal static NetworkException Create(string subject, string driver, PluginException failure) =>
        new($"{subject}: driver {driver}: {failure.Message}", failure)
    {
        Fault = failure.Fault == PluginFault.NotFound ? NetworkFault.NoPlugin : NetworkFault.PluginFailed,
    };
}
