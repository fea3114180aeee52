using System.Security.Authentication;
using Grpc.Core;
using Orchestrator.Shared.Rpc;
using RpcException = Orchestrator.Shared.Rpc.RpcException;

namespace Orchestrator.Tests.Unit.Shared.Rpc;

/// <summary>
/// The errors that a caller gets from a failed call; callers decide by them whether to try the next manager or to give up.
/// </summary>
public sealed class RpcErrorsTests
{
    [Fact]
    public void A_servers_refusal_keeps_its_status_its_words_and_its_trailers()
    {
        var refusal = new RpcException(RpcStatus.FailedPrecondition, "node w1 is being demoted")
        {
            Trailers = RpcMetadata.Empty.With("orch-leader", "10.0.0.1:2377"),
        };

        var received = RpcErrors.FromGrpc(RpcErrors.ToGrpc(refusal));

        Assert.Equal((RpcStatus.FailedPrecondition, "node w1 is being demoted", "10.0.0.1:2377"),
            (received.Status, received.Detail, received.Trailers["orch-leader"]));
    }

    [Fact]
    public void A_peer_with_the_wrong_identity_makes_the_server_unavailable() => Expect(
        RpcStatus.Unavailable, "node w9 answers there", StatusCode.Internal, new HttpRequestException(
            "outer", new PeerRefusedException("node w9 answers there")));

    [Fact]
    public void A_handshake_that_fails_makes_the_server_unavailable() => Expect(
        RpcStatus.Unavailable, "no TLS there", StatusCode.Internal, new HttpRequestException(
            "outer", new AuthenticationException("see inner", new InvalidOperationException("no TLS there"))));

    [Fact]
    public void A_server_that_answers_no_ping_is_unavailable() => Expect(
        RpcStatus.Unavailable, "no answer (HttpProtocolError)", StatusCode.Internal, new HttpRequestException(
            "outer", new HttpProtocolException(1, "no answer", null)));

    [Fact]
    public void A_cancellation_that_was_nobodys_is_a_lost_connection() => Expect(
        RpcStatus.Unavailable, "the connection was lost", StatusCode.Cancelled, new OperationCanceledException());

    [Fact]
    public void A_passed_deadline_is_reported_as_deadline_exceeded() =>
        Expect(RpcStatus.DeadlineExceeded, "the deadline passed", StatusCode.DeadlineExceeded, cause: null);

    private static void Expect(RpcStatus status, string detail, StatusCode code, Exception? cause)
    {
        var received = RpcErrors.FromGrpc(new(new Status(code, "", cause)));
        Assert.Equal((status, detail), (received.Status, received.Detail));
    }
}
