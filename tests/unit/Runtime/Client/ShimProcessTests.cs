using System.Net.Sockets;
using Orchestrator.Runtime.Client;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Tests.Unit.Runtime.Client;

public sealed class ShimProcessTests
{
    [Fact]
    public async Task A_dying_shim_that_accepts_a_connection_and_closes_it_counts_as_no_shim()
    {
        var root = Directory.CreateTempSubdirectory("orch-shim-").FullName;
        try
        {
            using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            listener.Bind(new UnixDomainSocketEndPoint(ShimPaths.SocketPath(root)));
            listener.Listen();

            // The failure of the call races with the end of the connection's read loop.
            for (var round = 0; round < 500; round++)
            {
                var finding = ShimProcess.FindAsync(root, CancellationToken.None);
                using (var accepted = await listener.AcceptAsync(CancellationToken.None))
                    await accepted.ReceiveAsync(new byte[1], CancellationToken.None);
                Assert.Null(await finding);
            }
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }
}
