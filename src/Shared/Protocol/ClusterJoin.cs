using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Shared.Protocol;

/// <summary>A host's credentials and managers once it has joined.</summary>
public sealed record JoinedNode(NodeCredentials Credentials, IReadOnlyList<ManagerPeer> Managers);

/// <summary>A host that wants to join.</summary>
/// <param name="Key">The key and the request of this join. Use the same ones for a second attempt, which then does not create a second
/// node.</param>
/// <param name="Address">The address of its cluster port for other nodes, <c>host:port</c>.</param>
public sealed record JoiningNode(SigningRequest Key, string Address, NodeAvailability Availability, NodeDescription? Description)
{
    /// <inheritdoc cref="IssueRequest.DataAddress"/>
    public string? DataAddress { get; init; }
}

/// <summary>Makes a host a member: fetches the roots, compares them with the token's digest, and only then sends the token.</summary>
public static class ClusterJoin
{
    /// <param name="transport">Connects to one manager's cluster port.</param>
    /// <exception cref="RpcException">The manager can't be reached, belongs to another cluster than the token, or refuses. The
    /// detail is a sentence.</exception>
    public static async Task<JoinedNode> RunAsync(
        RpcConnect transport, JoinToken token, JoiningNode node, TimeProvider time, CancellationToken stop)
    {
        var (key, address, availability, description) = node;
        var root = await PinAsync(transport, token, time, stop);
        using var channel = new RpcChannel(new() { Connect = MutualTls.Joining(transport, root, time), Time = time });
        var reply = await CertificatesRpc.Client(channel).IssueAsync(
            new()
            {
                Csr = key.Der, Token = token.Reveal(), Address = address, DataAddress = node.DataAddress, Availability = availability,
                Description = description,
            },
            stop);
        return new(Take(reply, key, time.GetUtcNow()), reply.Managers);
    }

    /// <summary>
    /// Fetches the root certificate that has the token's digest. The server may be anybody, because the digest proves the certificate.
    /// </summary>
    public static async Task<X509Certificate2> PinAsync(RpcConnect transport, JoinToken token, TimeProvider time, CancellationToken stop)
    {
        using var channel = new RpcChannel(new() { Connect = MutualTls.Unverified(transport), Time = time });
        var roots = new X509Certificate2Collection();
        try
        {
            roots.ImportFromPem((await CertificatesRpc.Client(channel).RootAsync(stop)).RootsPem);
        }
        catch (CryptographicException damaged)
        {
            throw new RpcException(
                RpcStatus.Unauthenticated, $"the root certificate that the manager sent can't be read: {damaged.Message}", damaged);
        }

        return roots.FirstOrDefault(r => JoinToken.Digest(r) == token.RootDigest) ?? throw new RpcException(
            RpcStatus.Unauthenticated,
            "remote CA does not match fingerprint: the manager's root certificate is not the one that the token names: "
            + "the address belongs to another cluster, or the CA was rotated after the token was printed; print a new token there with \"orch swarm join-token\"");
    }

    /// <summary>Takes the credentials from a manager's response.</summary>
    /// <exception cref="RpcException">The certificate, the roots and the key do not match.</exception>
    public static NodeCredentials Take(IssueReply reply, SigningRequest key, DateTimeOffset now)
    {
        try
        {
            return NodeCredentials.Take(reply.CertificatePem, reply.RootsPem, key.Key, now);
        }
        catch (CryptographicException unusable)
        {
            throw new RpcException(
                RpcStatus.Internal, $"the certificate that the manager sent can't be used: {unusable.Message}", unusable);
        }
    }
}
