using System.Buffers;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Manager.State.Proposals;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;

namespace Orchestrator.Tests.Bench.Cluster;

/// <summary>Three managers as the target of writes, with mutual TLS towards the clients.</summary>
/// <remarks>
/// A client writes as another manager forwards a write: one unary call of the control service (<c>Propose</c>) to the leader, over gRPC and
/// mutual TLS, answered when the entry lies on a majority's disks and is applied. That is what etcd's <c>KV.Put</c> is: the same HTTP/2,
/// the same driver, the same number of connections. The Engine API would put HTTP/1.1 and a unix socket on our side alone. The write is a
/// real one: the client's own config gets a label of 256 bytes, and names the version that it read, so a lost or a double write would be
/// refused. Clients show the certificate of a manager that does not lead: no other may forward.
/// </remarks>
internal sealed class OrchManagers : IWriteTarget
{
    private readonly LoopbackManagers managers;
    private readonly ulong[] versions;
    private NodeCredentials? client;
    private long requests;

    private OrchManagers(string name, LoopbackManagers managers, int clients) =>
        (Name, this.managers, versions) = (name, managers, new ulong[clients]);

    public string Name { get; }

    public IReadOnlyList<string> Roots => [.. managers.Daemons.Select(d => d.Root)];

    public string Path => ControlRpc.Propose.Path;

    /// <param name="clients">The number of writers: each gets a config.</param>
    /// <param name="program">The binary, with its command prefix.</param>
    internal static async Task<OrchManagers> StartAsync(string name, int firstPort, int clients, string[] program)
    {
        var cluster = new OrchManagers(name, await LoopbackManagers.StartAsync(firstPort, string.Join(' ', program), "active"), clients);
        try
        {
            await cluster.CreateConfigsAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public Task<Stream> ConnectAsync() => BenchTls.ConnectAsync(IPEndPoint.Parse(managers.Address(managers.Leader)), new()
    {
        ClientCertificateContext = client!.Tls,
        RemoteCertificateValidationCallback = (_, certificate, _, _) => Trusts(certificate as X509Certificate2),
    });

    public void Encode(int client, IBufferWriter<byte> into) => ControlRpc.Propose.Request.Write(
        Request(
            new UpdateConfigLabels(Id(client), versions[client], Spec(client, WriteBench.Value)) { At = TimeProvider.System.GetUtcNow() }),
        into);

    public void Decode(int client, ReadOnlyMemory<byte> response) =>
        versions[client] = CheckReply(ControlRpc.Propose.Response.Read(new(response))).Index;

    public async ValueTask DisposeAsync()
    {
        await managers.DisposeAsync();
        client?.Certificate.Dispose();
    }

    private async Task CreateConfigsAsync()
    {
        var folder = System.IO.Path.Combine(managers.Daemons[(managers.Leader + 1) % 3].Root, "data", "swarm", "certificates");
        client = new NodeCredentialsFile(folder).Read() ?? throw new InvalidOperationException($"{folder} holds no certificate");
        using var channel = new RpcChannel(new() { Connect = async _ => await ConnectAsync() });
        var control = ControlRpc.Client(channel);
        for (var number = 0; number < versions.Length; number++)
        {
            var made = new CreateConfig(Id(number), Spec(number, "") with { Data = [0] }) { At = TimeProvider.System.GetUtcNow() };
            versions[number] = CheckReply(await control.ProposeAsync(Request(made), CancellationToken.None)).Index;
        }
    }

    private ProposeRequest Request(Command command) =>
        new() { Command = ControlLink.Write(command with { RequestId = $"bench-{Interlocked.Increment(ref requests):x}" }) };

    private static Outcome CheckReply(ProposeReply reply)
    {
        var outcome = StateJson.Outcome.Read(reply.Outcome)!;
        return outcome.Refusal is { } refusal ? throw new InvalidOperationException($"the write was refused: {refusal.Message}") : outcome;
    }

    private bool Trusts(X509Certificate2? certificate)
    {
        using var chain = new X509Chain { ChainPolicy = CertificateTrust.Policy(client!.Roots, TimeProvider.System.GetUtcNow()) };
        return certificate is not null && chain.Build(certificate);
    }

    private static string Id(int client) => $"benchconfig{client}";

    private static ConfigSpec Spec(int client, string value) =>
        new() { Name = $"client-{client}", Labels = new Dictionary<string, string>(StringComparer.Ordinal) { ["value"] = value } };
}
