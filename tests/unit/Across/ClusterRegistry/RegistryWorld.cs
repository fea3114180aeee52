using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Registry;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Apply;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Protocol;
using Orchestrator.Tests.Doubles;
using Orchestrator.Worker.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.ClusterRegistry;

namespace Orchestrator.Tests.Unit.Across.ClusterRegistry;

/// <summary>
/// The registries of several nodes in one process, with their real disks and the managers' real state, but without network and clock.
/// </summary>
internal sealed class RegistryWorld : IRegistryPeers, IAsyncDisposable
{
    private readonly string root = Directory.CreateTempSubdirectory("orch-registry-").FullName;
    private readonly InMemoryCluster cluster = new() { Rules = ApplyRules.Newest };
    private readonly Dictionary<NodeId, (RegistryServer Server, ImageStore Images)> nodes = [];

    internal FakeTimeProvider Time { get; } = new(DateTimeOffset.UnixEpoch.AddYears(50));

    internal RegistryTable Table { get; private set; } = new();

    /// <summary>Nodes that do not answer others.</summary>
    internal HashSet<NodeId> Silent { get; } = [];

    /// <summary>After how many bytes a node breaks off what it sends to another one.</summary>
    internal Dictionary<NodeId, int> BreaksAfter { get; } = [];

    internal ClusterState State => cluster.Current;

    internal static async Task<RegistryWorld> StartAsync(int nodes, int copies)
    {
        var world = new RegistryWorld();
        world.cluster.Do(new InitSwarm(new() { Id = "swarm" }, new() { Id = new("n1") }) { At = world.Time.GetUtcNow() });
        var spec = new RegistrySpec { Copies = copies };
        world.cluster.Do(new SetRegistry(spec) { At = world.Time.GetUtcNow() });
        world.Table = new()
        {
            Spec = spec, Nodes = [.. Enumerable.Range(1, nodes).Select(i => new RegistryNode { Id = new($"n{i}"), Up = true })],
        };
        foreach (var node in world.Table.Nodes)
        {
            var dataRoot = Path.Combine(world.root, node.Id.Value);
            var images = await ImageStore.OpenAsync(
                new() { DataRoot = dataRoot, Time = world.Time }, new BuildStorage(dataRoot, world.Time),
                TestContext.Current.CancellationToken);
            world.nodes[node.Id] = (new(images, new()
            {
                Self = node.Id, Catalog = new RegistryCatalog(world.cluster, world.Time), Peers = world, Table = () => world.Table,
                Time = world.Time, Log = NullLogger.Instance,
            }), images);
        }

        return world;
    }

    internal RegistryServer this[string node] => nodes[new(node)].Server;

    internal ImageStore ImagesOf(string node) => nodes[new(node)].Images;

    internal void Change(Func<RegistryTable, RegistryTable> change) => Table = change(Table);

    /// <summary>The nodes that have the content on their disks.</summary>
    internal IReadOnlyList<string> Having(string digest) =>
        [.. nodes.Where(n => n.Value.Images.Content.RegistryBlobs.Has(digest)).Select(n => n.Key.Value).Order(StringComparer.Ordinal)];

    /// <summary>Makes one call to a node's registry, as its own engine unless there is a token.</summary>
    internal async Task<Response> CallAsync(
        string node, string method, string path, byte[]? body = null, string? token = null, params (string Name, string Value)[] headers)
    {
        var http = Request(method, path, body is null ? Stream.Null : new MemoryStream(body));
        http.Request.ContentLength = body?.Length;
        foreach (var (name, value) in headers)
            http.Request.Headers[name] = value;
        if (token is not null)
            http.Request.Headers.Authorization = $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"ci:{token}"))}";
        await this[node].HandleAsync(http, isNode: token is null);
        return new(http.Response.StatusCode, http.Response.Headers, ((MemoryStream)http.Response.Body).ToArray());
    }

    /// <summary>As <see cref="CallAsync"/>, with a body that may break off.</summary>
    internal async Task<Response> SendAsync(string node, string method, string path, Stream body)
    {
        var http = Request(method, path, body);
        await this[node].HandleAsync(http, isNode: true);
        return new(http.Response.StatusCode, http.Response.Headers, ((MemoryStream)http.Response.Body).ToArray());
    }

    /// <summary>Pushes an image with one layer and returns the digests of its manifest and the layer.</summary>
    internal async Task<(string Manifest, string Layer)> PushAsync(string node, string name, byte[] layer, string? token = null)
    {
        var (repository, tag) = (name.Split(':')[0], name.Split(':')[1]);
        var config = "{}"u8.ToArray();
        foreach (var blob in new[] { layer, config })
            Assert.Equal(
                201, (await CallAsync(node, "POST", $"/v2/{repository}/blobs/uploads/?digest={Digest(blob)}", blob, token)).Status);
        var manifest = Manifest(config, layer);
        var response = await CallAsync(node, "PUT", $"/v2/{repository}/manifests/{tag}", manifest, token,
            ("Content-Type", "application/vnd.oci.image.manifest.v1+json"));
        Assert.True(response.Status == 201, response.Text);
        return (Digest(manifest), Digest(layer));
    }

    internal static byte[] Manifest(byte[] config, params byte[][] layers) => JsonSerializer.SerializeToUtf8Bytes(new
    {
        schemaVersion = 2,
        mediaType = "application/vnd.oci.image.manifest.v1+json",
        config = new { mediaType = "application/vnd.oci.image.config.v1+json", digest = Digest(config), size = config.Length },
        layers = layers.Select(l => new { mediaType = "application/vnd.oci.image.layer.v1.tar", digest = Digest(l), size = l.Length }),
    });

    internal static string Digest(byte[] content) => "sha256:" + Convert.ToHexStringLower(SHA256.HashData(content));

    internal string AddToken(RegistryToken token)
    {
        var secret = RegistryTokens.Write([1, 2, (byte)Table.Tokens.Count]);
        Change(t => t with { Tokens = [.. t.Tokens, token with { Id = $"t{t.Tokens.Count}", Hash = RegistryTokens.Hash(secret) }] });
        return secret;
    }

    async Task<Stream?> IRegistryPeers.ReadAsync(RegistryNode node, string digest, long from, CancellationToken stop)
    {
        var (status, body) = await PeerAsync(node, "GET", $"/registry/blobs/{digest}?from={from}", null);
        return status == 404
            ? null
            : BreaksAfter.TryGetValue(node.Id, out var end) ? new BrokenStream(body[..Math.Min(end, body.Length)]) : new MemoryStream(body);
    }

    async Task IRegistryPeers.KeepAsync(RegistryNode node, ReplicateRequest request, CancellationToken stop)
    {
        var (status, body) = await PeerAsync(node, "POST", "/registry/keep", ModelJson.Write(request));
        if (status != 204)
            throw new IOException(Encoding.UTF8.GetString(body));
    }

    async Task<HttpResponseMessage> IRegistryPeers.MirrorAsync(
        RegistryNode node, string method, string query, string? range, CancellationToken stop)
    {
        if (Silent.Contains(node.Id))
            throw new IOException("it does not answer");
        var http = Request(method, $"/registry/mirror{query}", Stream.Null);
        http.Request.Headers.Range = range;
        await nodes[node.Id].Server.HandlePeerAsync(http, new("n1"), () => new());
        var response = new HttpResponseMessage((System.Net.HttpStatusCode)http.Response.StatusCode)
        {
            Content = new ByteArrayContent(((MemoryStream)http.Response.Body).ToArray()),
        };
        foreach (var (name, value) in http.Response.Headers)
        {
            if (!response.Headers.TryAddWithoutValidation(name, value.ToArray()))
                response.Content.Headers.TryAddWithoutValidation(name, value.ToArray());
        }

        return response;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (server, images) in nodes.Values)
        {
            server.Dispose();
            images.Dispose();
        }

        await Task.Run(() => Directory.Delete(root, recursive: true));
    }

    private async Task<(int Status, byte[] Body)> PeerAsync(RegistryNode node, string method, string path, byte[]? body)
    {
        if (Silent.Contains(node.Id))
            throw new IOException("it does not answer");
        var http = Request(method, path, new MemoryStream(body ?? []));
        await nodes[node.Id].Server.HandlePeerAsync(http, new("n1"), () => new());
        return (http.Response.StatusCode, ((MemoryStream)http.Response.Body).ToArray());
    }

    private static DefaultHttpContext Request(string method, string path, Stream body)
    {
        var http = new DefaultHttpContext();
        var parts = path.Split('?');
        (http.Request.Method, http.Request.Path, http.Request.Body, http.Response.Body) = (method, parts[0], body, new MemoryStream());
        if (parts.Length > 1)
            http.Request.QueryString = new("?" + parts[1]);
        return http;
    }

    internal sealed record Response(int Status, IHeaderDictionary Headers, byte[] Body)
    {
        internal string Text => Encoding.UTF8.GetString(Body);

        internal string Location => Headers.Location.ToString();
    }

    /// <summary>Ends with an error, as a connection that is lost.</summary>
    internal sealed class BrokenStream(byte[] content) : MemoryStream(content)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            await base.ReadAsync(buffer, cancellationToken) is > 0 and var read ? read : throw new IOException("the connection was lost");
    }
}
