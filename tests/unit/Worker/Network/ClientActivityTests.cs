using System.Buffers.Binary;
using System.Net;
using Orchestrator.Linux.Netlink;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Ports;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class ClientActivityTests
{
    private const byte Established = 1;

    [Theory]
    [InlineData(Established, 0, 0, 0, 9, 9, true)] // has sent nothing yet, or has just begun
    [InlineData(Established, 0, 0, 1, 9, 9, false)]
    [InlineData(Established, 0, 0, 1, 900, 20, true)]
    [InlineData(Established, 0, 0, 1, 20, 900, false)]
    [InlineData(Established, 5, 0, 1, 20, 900, true)]
    [InlineData(Established, 0, 5, 1, 20, 900, true)]
    [InlineData(3, 0, 0, 1, 20, 900, true)] // half open
    [InlineData(4, 0, 0, 1, 20, 900, true)] // our end is not acknowledged
    [InlineData(8, 0, 0, 1, 900, 20, true)] // the client has sent its request and closed its side
    [InlineData(8, 0, 0, 1, 20, 900, false)]
    public void A_client_waits_until_it_has_the_response_to_its_last_request(
        byte state, int unread, int unheard, int segmentsSent, int sinceSent, int sinceReceived, bool waits)
    {
        var body = new byte[72 + 4 + 160];
        (body[0], body[1]) = (2, state);
        BinaryPrimitives.WriteUInt16BigEndian(body.AsSpan(4), 80);
        Write(56, unread);
        Write(60, unheard);
        BinaryPrimitives.WriteUInt16LittleEndian(body.AsSpan(72), 4 + 160);
        body[74] = 2;
        Write(76 + 44, sinceSent);
        Write(76 + 52, sinceReceived);
        Write(76 + 156, segmentsSent);
        Assert.Equal(new TcpConnection(80, waits), TcpConnections.Parse(body));

        void Write(int offset, int value) => BinaryPrimitives.WriteInt32LittleEndian(body.AsSpan(offset), value);
    }

    [Fact]
    public void Connections_that_a_program_made_to_others_are_no_clients()
    {
        BoundSocket[] listening = [new(6, IPAddress.Any, 80, 1, false), new(17, IPAddress.Any, 53, 2, false)];
        Assert.Equal(ClientActivity.None, SandboxSockets.Clients(listening, [new(40000, IsAwaited: true), new(53, IsAwaited: true)]));
        Assert.Equal(ClientActivity.Connected, SandboxSockets.Clients(listening, [new(40000, IsAwaited: true), new(80, IsAwaited: false)]));
        Assert.Equal(ClientActivity.Waiting, SandboxSockets.Clients(listening, [new(80, IsAwaited: false), new(80, IsAwaited: true)]));
    }
}
