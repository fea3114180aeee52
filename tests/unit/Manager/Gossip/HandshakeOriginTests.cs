using Google.Protobuf;
using Orchestrator.Manager.Gossip;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Unit.Manager.Gossip;

/// <summary>The identities that a manager may claim in a handshake.</summary>
public sealed class HandshakeOriginTests
{
    private static readonly Incarnation Self = new(new("here"), 3);

    [Theory]
    [InlineData("there.7", "", null)]
    [InlineData("there.7", "here.3", null)]
    [InlineData("other.7", "", "node there cannot speak as other.7")]
    [InlineData("there", "", "node there cannot speak as there")]
    [InlineData("", "", "node there cannot speak as ")]
    [InlineData("there.7", "here.2", "here.2 is over: here.3 answers instead")]
    public void A_hello_names_the_caller_of_the_certificate_and_the_incarnation_that_responds(string from, string to, string? refusal)
    {
        var hello = new GossipHello { From = from, To = to };
        if (refusal is null)
            Assert.Equal(new(new("there"), 7), GossipCalls.Check(hello, new("there"), Self));
        else
            Assert.Equal(refusal, Assert.Throws<RpcException>(() => GossipCalls.Check(hello, new("there"), Self)).Detail);
    }

    [Fact]
    public void A_first_message_that_is_no_hello_is_refused() =>
        Assert.Equal(RpcStatus.InvalidArgument, Assert.Throws<RpcException>(() => GossipMethods.Read("{"u8.ToArray())).Status);

    [Fact]
    public void A_handshakes_origin_is_found_in_its_frame_and_a_payload_has_none()
    {
        var origin = Message((1, "orch"u8.ToArray()), (2, "there.7"u8.ToArray()), (4, "akka.wire"u8.ToArray()));
        Assert.Equal("there.7", HandshakeOrigin.Read(Message((2, Message((2, Message((1, origin))))))));
        Assert.Null(HandshakeOrigin.Read(Message((1, "anything"u8.ToArray()))));
        Assert.Throws<InvalidProtocolBufferException>(() => HandshakeOrigin.Read(new byte[] { 0x12, 0x50, 1 }));
    }

    private static byte[] Message(params (int Field, byte[] Bytes)[] fields)
    {
        using var stream = new MemoryStream();
        using (var output = new CodedOutputStream(stream))
        {
            foreach (var (field, bytes) in fields)
            {
                output.WriteTag(field, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(ByteString.CopyFrom(bytes));
            }
        }

        return stream.ToArray();
    }
}
