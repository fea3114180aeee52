using Orchestrator.Shared.Networking;

namespace Orchestrator.Worker.Network;

/// <summary>The settings of a network whose containers share an interface of the host, each with its own MAC.</summary>
/// <param name="Parent">Null: the containers reach only each other.</param>
/// <param name="Mode">A valid value of <see cref="MacvlanOptions.Mode"/>.</param>
public sealed record MacvlanSettings(string? Parent, string Mode)
{
    /// <summary>One container takes over the parent, with its MAC.</summary>
    internal bool IsPassthru => Mode == "passthru";

    /// <summary>MACVLAN_MODE_* of <c>linux/if_link.h</c>.</summary>
    internal uint KernelMode => Mode switch { "private" => 1, "vepa" => 2, "passthru" => 8, _ => 4 };

    internal static MacvlanSettings From(IReadOnlyDictionary<string, string> options) =>
        new(MacvlanOptions.ParentOf(options), MacvlanOptions.ModeOf(options));
}
