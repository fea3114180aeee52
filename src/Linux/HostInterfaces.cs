using System.Diagnostics.CodeAnalysis;
using System.Net.NetworkInformation;

namespace Orchestrator.Linux;

/// <summary>The host's network interfaces, as .NET lists them.</summary>
public static class HostInterfaces
{
    private const int MaxAttempts = 10;

    [SuppressMessage("ApiDesign", "RS0030:Do not use banned APIs", Justification = "The one call, which is repeated")]
    public static NetworkInterface[] List() => List(NetworkInterface.GetAllNetworkInterfaces);

    /// <summary>
    /// The links and their addresses are read one after the other. If a container's link comes or goes in between, .NET can throw for an
    /// address of no bytes.
    /// </summary>
    public static NetworkInterface[] List(Func<NetworkInterface[]> read)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return read();
            }
            catch (ArgumentException) when (attempt < MaxAttempts)
            {
                // The links have changed during the call.
            }
        }
    }
}
