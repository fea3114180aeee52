using System.Collections.Immutable;
using Orchestrator.Runtime.Spec;

namespace Orchestrator.Shim.Oci;

/// <summary>A container's hooks by the names that config.json gives them.</summary>
internal static class HookList
{
    internal static ImmutableArray<(string Name, ImmutableArray<OciHook> Hooks)> From(OciSpec spec) => spec.Hooks is not { } hooks ? [] :
    [
        ("prestart", hooks.Prestart), ("createRuntime", hooks.CreateRuntime), ("createContainer", hooks.CreateContainer),
        ("startContainer", hooks.StartContainer), ("poststart", hooks.Poststart), ("poststop", hooks.Poststop),
    ];
}
