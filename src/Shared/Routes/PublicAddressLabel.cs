namespace Orchestrator.Shared.Routes;

/// <summary>The label with the addresses at which visitors reach a node. A node cannot set it itself.</summary>
public static class PublicAddressLabel
{
    public const string Key = "orch.public-address";

    /// <summary>The value for a node that gets no address record.</summary>
    public const string None = "none";
}
