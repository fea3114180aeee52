using Orchestrator.Linux;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Oci;

/// <summary>AppArmor, which a kernel can have and not use.</summary>
internal static class AppArmor
{
    /// <exception cref="RuntimeException">The process names a profile, and this kernel does not use AppArmor.</exception>
    internal static void Demand(OciProcess process)
    {
        if (!string.IsNullOrEmpty(process.ApparmorProfile) && !SecurityModules.IsAppArmorEnabled())
            throw new RuntimeException($"process.apparmorProfile is {process.ApparmorProfile}, but AppArmor is not enabled on this host");
    }
}
