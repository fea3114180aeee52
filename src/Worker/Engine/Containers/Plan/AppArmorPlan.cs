using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Worker.Engine.Containers.Plan;

/// <summary>Chooses a container's AppArmor profile from <c>SecurityOpt</c> and <c>Privileged</c>.</summary>
internal static class AppArmorPlan
{
    internal const string DefaultProfile = "orch-default";

    /// <summary>Files that were written for Docker may name its default profile.</summary>
    private const string DockerProfile = "docker-default";

    private const string Option = "apparmor";

    /// <summary>The profile of the last <c>apparmor=PROFILE</c>, which may be <c>unconfined</c>; null if no option names one.</summary>
    internal static string? Requested(HostConfig host) =>
        host.SecurityOpt.LastOrDefault(option => option.Split('=', ':')[0] == Option) switch
        {
            null => null,
            Option => "",
            var option => option[(Option.Length + 1)..],
        };

    /// <summary>The container's profile, or <c>unconfined</c>. A profile that is named also holds for a privileged container.</summary>
    /// <param name="isLoaded">Whether the kernel has a profile.</param>
    internal static string Choose(HostConfig host, Func<string, bool> isLoaded) => Requested(host) switch
    {
        null => host.Privileged ? AppArmorModes.Unconfined : DefaultProfile,
        DockerProfile when !isLoaded(DockerProfile) => DefaultProfile,
        var named => named,
    };

    internal static void Check(HostConfig host, HostFacts facts, List<Problem> problems)
    {
        if (Requested(host) is not { } profile || profile == AppArmorModes.Unconfined)
            return;
        if ((AppArmorModes.CheckName(profile) ?? (facts.AppArmor ? null : NotEnabled(profile))) is { } problem)
            problems.Add(new Problem("HostConfig.SecurityOpt", problem));
    }

    internal static string NotEnabled(string profile) =>
        $"AppArmor profile '{profile}' cannot be applied, because AppArmor is not enabled on this host";
}
