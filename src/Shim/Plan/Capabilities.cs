using System.Collections.Immutable;
using Orchestrator.Runtime;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Shim.Plan;

/// <summary>Sets of capabilities. A capability's number is its index in <see cref="CapabilityNames.All"/> (linux/capability.h).</summary>
internal static class Capabilities
{
    internal const int SysResource = 24;

    /// <summary>Docker's default set for a container.</summary>
    internal static readonly ImmutableArray<string> Default =
    [
        "CAP_CHOWN", "CAP_DAC_OVERRIDE", "CAP_FSETID", "CAP_FOWNER", "CAP_MKNOD", "CAP_NET_RAW", "CAP_SETGID", "CAP_SETUID",
        "CAP_SETFCAP", "CAP_SETPCAP", "CAP_NET_BIND_SERVICE", "CAP_SYS_CHROOT", "CAP_KILL", "CAP_AUDIT_WRITE",
    ];

    internal static ulong Mask(ImmutableArray<string> names)
    {
        ulong mask = 0;
        foreach (var name in names)
        {
            var number = CapabilityNames.All.IndexOf(name);
            mask |= number >= 0 ? 1UL << number : throw new RuntimeException($"'{name}' is not a capability.");
        }
        return mask;
    }
}
