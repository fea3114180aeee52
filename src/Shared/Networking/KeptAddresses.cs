using System.Net.Sockets;
using Orchestrator.Shared.Model;

namespace Orchestrator.Shared.Networking;

/// <summary>
/// The two ways in which a slot keeps an address from task to task: the cluster chooses a stable one, or the spec names a fixed one.
/// </summary>
public static class KeptAddresses
{
    /// <summary>The service label for clients that drop <see cref="ServiceSpec.Orch"/>.</summary>
    public const string Label = "orch.addresses";
    public const string Stable = "stable";
    public const string Dynamic = "dynamic";

    /// <summary>The option of a network attachment that holds <c>ipv4_address</c>. Stock clients can set it, and send it back.</summary>
    public const string FixedOption = "orch.ipv4-address";

    /// <summary>The same for <c>ipv6_address</c>.</summary>
    public const string FixedOption6 = "orch.ipv6-address";

    /// <summary>The service's record lists the addresses of all slots, and is written again when one is added.</summary>
    public const int MaxReplicas = 1000;

    public static bool AreStable(ServiceSpec spec) => spec.Orch?.StableAddresses == true || spec.Labels.GetValueOrDefault(Label) == Stable;

    /// <summary>The address as the spec has it, which may be invalid; null if the cluster chooses.</summary>
    public static string? Fixed(NetworkAttachmentConfig attachment, AddressFamily family) =>
        attachment.DriverOpts.GetValueOrDefault(OptionOf(family));

    public static string OptionOf(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? FixedOption6 : FixedOption;

    public static bool IsFixedOption(string option) => option is FixedOption or FixedOption6 or FixedMac.Option;

    public static bool HasFixed(NetworkAttachmentConfig attachment) =>
        attachment.DriverOpts.ContainsKey(FixedOption) || attachment.DriverOpts.ContainsKey(FixedOption6);

    public static bool HasFixed(TaskSpec template) => template.Networks.Any(static n => HasFixed(n));

    /// <summary>A slot's next task gets an address of the one before, so the two must not run at once.</summary>
    public static bool AreUsedBy(ServiceSpec spec) => AreStable(spec) || HasFixed(spec.TaskTemplate);

    /// <summary>The setting that lets a slot's old and new task run at once, as a member of the spec; null if no setting does.</summary>
    public static string? FindStartFirst(ServiceSpec spec) => spec.UpdateConfig?.Order == "start-first" ? nameof(spec.UpdateConfig)
        : spec.RollbackConfig?.Order == "start-first" ? nameof(spec.RollbackConfig)
        : null;
}
