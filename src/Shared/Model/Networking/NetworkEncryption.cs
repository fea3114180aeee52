namespace Orchestrator.Shared.Model.Networking;

/// <summary>The network option that encrypts the tunnels of a cluster's network.</summary>
public static class NetworkEncryption
{
    public const string Option = "encrypted";

    public static bool IsOn(IReadOnlyDictionary<string, string> options) => NetworkSwitch.Encrypted.IsOn(options);
}
