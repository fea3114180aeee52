using System.Net;
using System.Net.Sockets;
using Orchestrator.Runtime.Wire;
using Orchestrator.Shim.Dns;

namespace Orchestrator.Tests.Unit.Fuzz;

/// <summary>The shim's inputs: DNS queries of containers, and frames of the daemon.</summary>
public sealed class WireFuzzTests
{
    private const string Question = "03776562" + "0473686F70" + "00" + "0001" + "0001";

    private static readonly Fuzzer Queries = new(
        "DNS",
        new(
            [
                Convert.FromHexString("12340100" + "0001000000000000" + Question),
                Convert.FromHexString("12340120" + "0001000000000002" + Question + "016100" + "00100001000000000001" + "00"
                    + "00" + "0029" + "04D0" + "00000000" + "0000"),
            ],
            []),
        Respond);

    private static readonly Fuzzer Frames = new(
        "shim frames",
        new(
            [
                ShimFrame.EncodeCall(1, "runtime", "start", "{}"u8, 0),
                [.. ShimFrame.Encode(FrameKind.Item, 2, "item"u8), .. ShimFrame.Encode(FrameKind.End, 2, []),
                    .. ShimFrame.EncodeCall(3, "a", "b", [], 0)],
            ],
            []),
        ReadFrames) { Error = typeof(InvalidDataException), MaxAllocation = input => (2 << 20) + (100L * input.Length) };

    [Fact]
    public void A_query_gets_a_valid_response_or_none() => Queries.Run(10_000);

    [Fact]
    public void Bytes_on_the_shims_socket_give_frames_or_its_error() => Frames.Run(200);

    [Theory]
    [InlineData("12340100" + "0001000000000000" + "016100" + "00FF" + "0001")] // the type ANY is not ASCII
    [InlineData("12340100" + "0001000000000000" + "01E900" + "0001" + "0001")]
    [InlineData("12FF0100" + "0001000000000000" + Question)] // the second byte asks for a name of 2,300 characters
    public void A_query_that_once_caused_a_fault_causes_none(string hex) => Queries.Check(Convert.FromHexString(hex));

    [Theory]
    [InlineData("05000000" + "01" + "01000000")] // a call without names
    [InlineData("07000000" + "01" + "01000000" + "0961")] // a name that is cut off
    [InlineData("00000003" + "03" + "01000000" + "61")] // announces 48 MiB, and has one byte
    public void A_frame_that_once_caused_a_fault_causes_none(string hex) => Frames.Check(Convert.FromHexString(hex));

    private static void Respond(byte[] request)
    {
        var response = new byte[DnsCodec.PlainDatagram * 8];
        if (!DnsCodec.TryReadQuery(request, out var query, out var problem))
        {
            Assert.True(problem is null || DnsCodec.WriteProblem(request, problem.Value, response) == DnsCodec.HeaderLength);
            return;
        }

        IPAddress[] addresses = [.. Enumerable.Repeat(IPAddress.Loopback, 40)];
        Check(DnsCodec.WriteAddresses(request, query, addresses, DnsCodec.PlainDatagram, response));
        Check(DnsCodec.WriteEmpty(request, query, DnsResponseCode.Ok, response));
        // Users choose the names of containers and networks, and these may have any length.
        Check(DnsCodec.WritePointer(request, query, string.Join('.', Enumerable.Repeat(query.Name, 1 + request[1])), response));

        void Check(int length)
        {
            Assert.InRange(length, query.QuestionEnd, 2 * DnsCodec.PlainDatagram);
            Assert.True(DnsCodec.IsResponseTo(response.AsSpan(0, length), request, query));
        }
    }

    private static void ReadFrames(byte[] input)
    {
        var address = new UnixDomainSocketEndPoint($"\0orch-fuzz-{Guid.NewGuid():N}");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(address);
        listener.Listen();
        using (var sender = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            sender.Connect(address);
            sender.Send(input);
        }

        using var stream = new ShimStream(listener.Accept());
        try
        {
            foreach (var (kind, _, message) in ShimFrame.ReadAll(stream))
                Assert.True(kind != FrameKind.Call || ShimFrame.DecodeCall(message.Payload).Request.Length < input.Length);
        }
        catch (EndOfStreamException e)
        {
            // A peer that has ended is a lost connection to both readers, and no invalid frame.
            Assert.Contains("in the middle of a frame", e.Message, StringComparison.Ordinal);
        }
    }
}
