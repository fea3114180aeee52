using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Orchestrator.Runtime;
using Orchestrator.Runtime.Seccomp;
using Orchestrator.Runtime.Spec;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>The security settings that follow from <c>SecurityOpt</c>, <c>Privileged</c> and the masked and read-only paths.</summary>
/// <param name="NoNewPrivileges">Whether set-uid programs and file capabilities give no privileges.</param>
/// <param name="Profile">The user's own profile for the filter of system calls.</param>
/// <param name="MaskedPaths">Paths that are hidden.</param>
/// <param name="ReadonlyPaths">Paths that cannot be written.</param>
internal sealed record ContainerSecurityPlan(
    bool NoNewPrivileges, SeccompProfile? Profile, ImmutableArray<string> MaskedPaths, ImmutableArray<string> ReadonlyPaths)
{
    private const string Where = "HostConfig.SecurityOpt";
    private const string Seccomp = "seccomp";
    private const string Unconfined = "unconfined";
    internal const string NoNew = "no-new-privileges";

    internal static ContainerSecurityPlan Build(HostConfig host, List<Problem> problems)
    {
        var plan = new ContainerSecurityPlan(
            ForbidsPrivileges(host), Profile: null,
            host.MaskedPaths is { } masked ? [.. masked] : host.Privileged ? [] : SpecDefaults.MaskedPaths,
            host.ReadonlyPaths is { } closed ? [.. closed] : host.Privileged ? [] : SpecDefaults.ReadonlyPaths);
        foreach (var (field, paths) in new[] { ("MaskedPaths", plan.MaskedPaths), ("ReadonlyPaths", plan.ReadonlyPaths) })
        {
            foreach (var path in paths.Where(p => !p.StartsWith('/') || p.Split('/').Any(part => part is "." or "..")))
                problems.Add(new Problem("HostConfig." + field, $"'{path}' is not an absolute path"));
        }

        foreach (var option in host.SecurityOpt)
        {
            var at = option.IndexOfAny(['=', ':']);
            var name = at < 0 ? option : option[..at];
            var value = at < 0 ? "" : option[(at + 1)..];
            switch (name, value)
            {
                case (NoNew, "" or "true" or "false"):
                    break; // read by ForbidsPrivileges
                case (Seccomp, Unconfined or "builtin" or "default"):
                    plan = plan with { Profile = null }; // see AllowsAllCalls
                    break;
                case (Seccomp, _):
                    plan = plan with { Profile = Read(value, problems) };
                    break;
                case ("systempaths", Unconfined):
                    plan = plan with { MaskedPaths = [], ReadonlyPaths = [] };
                    break;
                case ("apparmor", _):
                    break; // read by AppArmorPlan
                case ("label", "disable"):
                    break; // always the case
                case ("label", _):
                    problems.Add(
                        new Problem(
                            Where, $"SELinux label '{value}' cannot be applied, because orch does not support SELinux: use label=disable"));
                    break;
                case ("writable-cgroups", _):
                    problems.Add(
                        new Problem(Where,
                            "writable-cgroups is not supported, because the container could change its own limits: use --privileged"));
                    break;
                default:
                    problems.Add(new Problem(Where, $"invalid --security-opt: \"{option}\""));
                    break;
            }
        }

        return plan;
    }

    internal static bool IsAboutPrivileges(string option) => option.Split('=', ':')[0] == NoNew;

    /// <summary>
    /// Whether the last option about new privileges forbids them. A separate method, because an exec needs only this and a seccomp profile
    /// takes long to read.
    /// </summary>
    internal static bool ForbidsPrivileges(HostConfig host) =>
        host.SecurityOpt.LastOrDefault(IsAboutPrivileges) is NoNew or NoNew + "=true" or NoNew + ":true" or NoNew + "=" or NoNew + ":";

    /// <summary>Whether system calls are not filtered.</summary>
    internal static bool AllowsAllCalls(HostConfig host) =>
        host.SecurityOpt.LastOrDefault(IsAboutSeccomp) is { } last ? last[(Seccomp.Length + 1)..] == Unconfined : host.Privileged;

    internal static bool IsAboutSeccomp(string option) =>
        option.StartsWith(Seccomp + "=", StringComparison.Ordinal) || option.StartsWith(Seccomp + ":", StringComparison.Ordinal);

    /// <summary>
    /// The user's own filter for a container with these capabilities; null: there is none. The runtime makes the default filter itself.
    /// </summary>
    internal OciSeccomp? FilterFor(ImmutableArray<string> capabilities, HostFacts facts) =>
        Profile?.For(capabilities.ToHashSet(StringComparer.Ordinal), facts.Kernel, SeccompPlatform.Own);

    /// <summary>
    /// Reads a seccomp profile, whose text the client sends. It is compiled as a test, so that its errors are reported when the container
    /// is created.
    /// </summary>
    private static SeccompProfile? Read(string json, List<Problem> problems)
    {
        try
        {
            var profile = SeccompProfile.Parse(Encoding.UTF8.GetBytes(json));
            var platform = SeccompPlatform.Own;
            var all = CapabilityNames.All.ToHashSet(StringComparer.Ordinal);
            SeccompFilter.Compile(profile.For(all, new Version(99, 0), platform), platform);
            SeccompFilter.Compile(profile.For(new HashSet<string>(), new Version(0, 0), platform), platform);
            return profile;
        }
        catch (JsonException e)
        {
            problems.Add(new Problem(Where, $"decoding seccomp profile failed: {e.Message}"));
        }
        catch (RuntimeException e)
        {
            problems.Add(new Problem(Where, $"the seccomp profile cannot be applied: {e.Message}"));
        }

        return null;
    }
}
