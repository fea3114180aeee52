using System.Text;
using System.Text.Json;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shim.Plan;

namespace Orchestrator.Shim.Oci;

/// <summary>The features that this runtime supports, in the form of the runtime specification's features.md.</summary>
internal static class RuntimeFeatures
{
    private static readonly string[] Actions =
    [
        "SCMP_ACT_ALLOW", "SCMP_ACT_ERRNO", "SCMP_ACT_KILL", "SCMP_ACT_KILL_PROCESS", "SCMP_ACT_KILL_THREAD", "SCMP_ACT_LOG",
        "SCMP_ACT_TRACE", "SCMP_ACT_TRAP",
    ];

    private static readonly string[] Operators =
        ["SCMP_CMP_EQ", "SCMP_CMP_GE", "SCMP_CMP_GT", "SCMP_CMP_LE", "SCMP_CMP_LT", "SCMP_CMP_MASKED_EQ", "SCMP_CMP_NE"];

    /// <summary>dockerd reads name, version and specification from these lines.</summary>
    internal static string Version(string version) => $"orch version {version}\nspec: {new OciSpec().OciVersion}\n";

    internal static string Features(string version)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteString("ociVersionMin", "1.0.0");
            json.WriteString("ociVersionMax", new OciSpec().OciVersion);
            List(json, "hooks", HookList.From(new OciSpec { Hooks = new OciHooks() }).Select(h => h.Name));
            List(json, "mountOptions", MountOptions.Known);
            json.WriteStartObject("linux");
            List(json, "namespaces", NamespacePlan.Flags.Keys.Order(StringComparer.Ordinal));
            List(json, "capabilities", CapabilityNames.All);
            Switches(json, "cgroup", ("v1", true), ("v2", true), ("systemd", false), ("systemdUser", false), ("rdma", false));
            json.WriteStartObject("seccomp");
            json.WriteBoolean("enabled", true);
            List(json, "actions", Actions);
            List(json, "operators", Operators);
            List(json, "archs", [SeccompPlatform.Own.CallsOf32Bit.Name, SeccompPlatform.Own.Calls.Name]);
            json.WriteEndObject();
            Switches(json, "apparmor", ("enabled", true));
            Switches(json, "selinux", ("enabled", false));
            Switches(json, "intelRdt", ("enabled", false));
            json.WriteStartObject("mountExtensions");
            Switches(json, "idmap", ("enabled", true));
            json.WriteEndObject();
            json.WriteEndObject();
            json.WriteStartObject("annotations");
            json.WriteString("orch.version", version);
            json.WriteEndObject();
            json.WriteEndObject();
        }
        return Encoding.UTF8.GetString(text.ToArray());
    }

    private static void List(Utf8JsonWriter json, string name, IEnumerable<string> values)
    {
        json.WriteStartArray(name);
        foreach (var value in values)
            json.WriteStringValue(value);
        json.WriteEndArray();
    }

    private static void Switches(Utf8JsonWriter json, string name, params ReadOnlySpan<(string Name, bool Value)> values)
    {
        json.WriteStartObject(name);
        foreach (var (key, value) in values)
            json.WriteBoolean(key, value);
        json.WriteEndObject();
    }
}
