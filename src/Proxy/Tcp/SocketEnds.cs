using System.Net.Sockets;

namespace Orchestrator.Proxy.Tcp;

/// <summary>The end of one direction of a connection that the other side, or another thread, may have closed already.</summary>
internal static class SocketEnds
{
    internal static bool IsCut(Exception failure) =>
        failure is SocketException or IOException or ObjectDisposedException or OperationCanceledException;

    internal static void EndSending(this Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception gone) when (IsCut(gone))
        {
            // Both directions have ended.
        }
    }
}
