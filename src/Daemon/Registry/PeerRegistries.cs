using System.Net;
using System.Text.Json;
using Orchestrator.Daemon.ApiForwarding;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Shared.Rpc;
using Orchestrator.Shared.Security;
using Orchestrator.Worker.Images.ClusterRegistry;

namespace Orchestrator.Daemon.Registry;

/// <summary>Calls the registries of other nodes over their cluster ports. The host in an address is the node's id.</summary>
internal sealed class PeerRegistries : IRegistryPeers, IDisposable
{
    /// <summary>After this time a connection is reopened, with the certificate and the address that are current then.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);

    private readonly Func<RegistryTable?> table;
    private readonly CredentialHolder credentials;
    private readonly TimeProvider time;
    private readonly HttpClient http;

    internal PeerRegistries(Func<RegistryTable?> table, CredentialHolder credentials, TimeProvider time)
    {
        (this.table, this.credentials, this.time) = (table, credentials, time);
        var handler = HttpHandlers.Over((to, stop) => ConnectAsync(new(to.DnsEndPoint.Host), stop));
        (handler.ConnectTimeout, handler.PooledConnectionLifetime) = (NodeLinks.ConnectTimeout, ConnectionLifetime);
        http = new(handler)
        {
            Timeout = Timeout.InfiniteTimeSpan, // copies may take long; a node that is gone is detected by TCP keepalive
        };
    }

    public async Task<Stream?> ReadAsync(RegistryNode node, string digest, long from, CancellationToken stop)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri($"http://{node.Id}/registry/blobs/{digest}?from={from}"));
        var response = await SendAsync(request, stop);
        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            response.Dispose();
            return null;
        }

        await CheckAsync(response, stop);
        return await response.Content.ReadAsStreamAsync(stop);
    }

    public async Task KeepAsync(RegistryNode node, ReplicateRequest request, CancellationToken stop)
    {
        using var call = new HttpRequestMessage(HttpMethod.Post, new Uri($"http://{node.Id}/registry/keep"))
        {
            Content = new ByteArrayContent(ModelJson.Write(request)),
        };
        using var response = await SendAsync(call, stop);
        await CheckAsync(response, stop);
    }

    public async Task<HttpResponseMessage> MirrorAsync(
        RegistryNode node, string method, string query, string? range, CancellationToken stop)
    {
        using var call = new HttpRequestMessage(new HttpMethod(method), new Uri($"http://{node.Id}/registry/mirror{query}"));
        if (range is not null)
            call.Headers.TryAddWithoutValidation("Range", range);
        return await SendAsync(call, stop);
    }

    /// <exception cref="IOException">The node does not answer.</exception>
    internal async Task<RegistryNodeStatus> StatusAsync(RegistryNode node, CancellationToken stop)
    {
        using var call = new HttpRequestMessage(HttpMethod.Get, new Uri($"http://{node.Id}/registry/status"));
        using var response = await SendAsync(call, stop);
        await CheckAsync(response, stop);
        return ModelJson.Read<RegistryNodeStatus>(await response.Content.ReadAsByteArrayAsync(stop));
    }

    public void Dispose() => http.Dispose();

    private async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken stop)
    {
        try
        {
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, stop);
        }
        catch (HttpRequestException silent)
        {
            throw new IOException(silent.GetBaseException().Message, silent);
        }
        catch (OperationCanceledException late) when (!stop.IsCancellationRequested)
        {
            throw new IOException($"it does not answer within {NodeLinks.ConnectTimeout.TotalSeconds:0} seconds", late);
        }
    }

    private static async Task CheckAsync(HttpResponseMessage response, CancellationToken stop)
    {
        if (response.IsSuccessStatusCode)
            return;
        using (response)
            throw new IOException($"it answered {(int)response.StatusCode} {ErrorMessage(await response.Content.ReadAsByteArrayAsync(stop))}");
    }

    private static string ErrorMessage(byte[] body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            return json.RootElement.TryGetProperty("errors", out var errors)
                ? errors[0].GetProperty("message").GetString() ?? ""
                : json.RootElement.ToString();
        }
        catch (JsonException)
        {
            return "";
        }
    }

    private async ValueTask<Stream> ConnectAsync(NodeId node, CancellationToken stop)
    {
        if (table()?.Nodes.FirstOrDefault(n => n.Id == node) is not { } known || ClusterEndpoints.Parse(known.Address) is not { } endpoint)
            throw new IOException("its address is not known");
        return await MutualTls.Client(
            NodeLinks.WithKeepAlive(RpcConnects.Tcp(endpoint)), credentials, time, new(Role: null, node), MutualTls.Http11)(stop);
    }
}
