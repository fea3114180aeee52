using Orchestrator.Runtime;
using Orchestrator.Runtime.Launch;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shim.Plan;

/// <summary>Sets kernel parameters in the container's own namespaces. Any other parameter would change the host and is refused.</summary>
internal sealed class SysctlPlan(OciSpec spec, NamespacePlan namespaces)
{
    internal IEnumerable<LaunchStep> Steps() =>
        spec.Linux.Sysctl.OrderBy(s => s.Key, StringComparer.Ordinal).SelectMany(s => Write(s.Key, s.Value));

    private IEnumerable<LaunchStep> Write(string key, string value)
    {
        // Dots and slashes are both allowed. The name of an interface may contain a dot; the parameter is then written with slashes.
        var path = key.Contains('/', StringComparison.Ordinal) ? key : key.Replace('.', '/');
        var name = path.Replace('/', '.');
        var needed = name.StartsWith("net.", StringComparison.Ordinal) ? "network"
            : SysctlNames.IsOfIpc(name) ? "ipc"
            : name is "kernel.domainname" or "kernel.hostname" ? "uts"
            : throw new RuntimeException($"sysctl {key} would change the host: containers do not have their own value of it.");
        if (path.Split('/').Any(p => p is "" or "." or ".."))
            throw new RuntimeException($"'{key}' is not a valid sysctl name.");
        return namespaces.Separate(needed)
            ? Step.Write($"/proc/sys/{path}", value)
            : throw new RuntimeException($"sysctl {key} needs a {needed} namespace that is not the host's.");
    }
}
