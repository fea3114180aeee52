using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Images;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Behaviours in which today's registries differ from a plain one.</summary>
public sealed class CompatibilityTests
{
    private static readonly RegistryClientSettings Quick =
        new() { Backoff = new Backoff { First = TimeSpan.FromMilliseconds(1) }, Attempts = 3 };
    private static readonly RegistryAuth Ann = new() { Username = "ann", Password = "secret" };

    [Fact]
    public async Task A_redirect_within_the_registry_has_the_credentials_and_one_to_storage_has_not()
    {
        await using var storage = new FaultyRegistry();
        await using var registry = new FaultyRegistry();
        var shown = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        storage.Fault = async (call, _) =>
        {
            shown["storage"] = call.Request.Headers["Authorization"] is not null;
            await SendAsync(call, registry.Blob(call.Request.Url!.AbsolutePath.Split('/')[^1]), "application/octet-stream");
            return true;
        };
        registry.Fault = (call, _) =>
        {
            var path = call.Request.Url!.AbsolutePath;
            if (call.Request.Headers["Authorization"] is null)
                return RefuseAsync(call, "Basic realm=\"lab\"");
            if (path.Contains("/moved/", StringComparison.Ordinal))
                shown["registry"] = true;
            return path.Contains("/blobs/", StringComparison.Ordinal)
                ? RedirectAsync(call, $"http://{storage.Address}/bucket/{path.Split('/')[^1]}")
                : path.Contains("/some/", StringComparison.Ordinal)
                ? RedirectAsync(call, path.Replace("/some/", "/moved/", StringComparison.Ordinal))
                : Task.FromResult(false);
        };
        using var store = await StoreFixture.StartAsync(Quick);
        await store.Store.Registries.PullAsync(registry.Image, Ann, store, default);
        Assert.Equal((true, false), (shown["registry"], shown["storage"]));
    }

    [Fact]
    public async Task An_unchanged_image_is_asked_for_by_HEAD_alone()
    {
        await using var registry = new FaultyRegistry();
        var asked = new ConcurrentQueue<string>();
        registry.Fault = async (call, _) =>
        {
            asked.Enqueue(call.Request.HttpMethod);
            if (call.Request.HttpMethod != "HEAD")
                return false;
            call.Response.Headers["Docker-Content-Digest"] = Digests.Compute(SHA256.HashData(registry.Manifest));
            await SendAsync(call, [], MediaTypes.Manifest);
            return true;
        };
        using var store = await StoreFixture.StartAsync(Quick);
        await store.Store.Registries.PullAsync(registry.Image, RegistryAuth.Anonymous, store, default);
        Assert.DoesNotContain("HEAD", asked);
        asked.Clear();
        await store.Store.Registries.PullAsync(registry.Image, RegistryAuth.Anonymous, store, default);
        Assert.Equal(["HEAD"], asked);
        Assert.Contains(store.Progress, m => m.Status == $"Status: Image is up to date for {registry.Image}");
    }

    [Fact]
    public async Task An_index_without_platforms_and_a_layer_that_lies_elsewhere_are_read()
    {
        await using var elsewhere = new FaultyRegistry();
        await using var registry = new FaultyRegistry();
        elsewhere.Fault = async (call, _) =>
        {
            await SendAsync(call, registry.Blob(registry.Layer), "application/octet-stream");
            return true;
        };
        var plain = OciContentJson.OciManifest.Read(registry.Manifest)!;
        var manifest = OciContentJson.OciManifest.Write(
            plain with { Layers = [plain.Layers[0] with { Urls = [$"http://{elsewhere.Address}/layer"] }] });
        var digest = Digests.Compute(SHA256.HashData(manifest));
        var index = new OciIndex
        {
            MediaType = MediaTypes.Index, Manifests = [new() { MediaType = MediaTypes.Manifest, Digest = digest, Size = manifest.Length }],
        };
        registry.Fault = async (call, _) =>
        {
            var path = call.Request.Url!.AbsolutePath;
            if (path.EndsWith("/manifests/1", StringComparison.Ordinal))
                await SendAsync(call, OciContentJson.OciIndex.Write(index), MediaTypes.Index);
            else if (path.EndsWith(digest, StringComparison.Ordinal))
                await SendAsync(call, manifest, MediaTypes.Manifest);
            else if (path.EndsWith(registry.Layer, StringComparison.Ordinal))
                await SendAsync(call, [], "text/plain", 404);
            else
                return false;
            return true;
        };
        using var store = await StoreFixture.StartAsync(Quick);
        await store.Store.Registries.PullAsync(registry.Image, RegistryAuth.Anonymous, store, default);
        Assert.Equal(registry.Image, Assert.Single(await store.Store.ListAsync(default)).RepoTags.Single());

        // A push leaves the layer where it lies.
        await store.Store.TagAsync(registry.Image, $"{registry.Address}/own/noise:1", default);
        registry.Fault = (call, _) => HandlePushAsync(call);
        registry.Requests.Clear();
        await store.Store.Registries.PushAsync($"{registry.Address}/own/noise", "1", Ann, store, default);
        Assert.Equal(0, registry.LayerRequests);
        Assert.Contains(store.Progress, m => m.Status == "Skipped foreign layer");
    }

    [Fact]
    public async Task A_push_goes_on_without_the_rights_of_a_neighbour_that_the_token_service_refuses()
    {
        await using var registry = new FaultyRegistry();
        using var store = await StoreFixture.StartAsync(Quick);
        await store.Store.Registries.PullAsync(registry.Image, RegistryAuth.Anonymous, store, default);
        await store.Store.TagAsync(registry.Image, $"{registry.Address}/own/noise:1", default);
        var scopes = new ConcurrentQueue<string>();
        registry.Fault = (call, _) =>
        {
            var address = call.Request.Url!;
            if (address.AbsolutePath == "/token")
            {
                scopes.Enqueue(address.Query);
                return address.Query.Contains("some", StringComparison.Ordinal) ? RefuseAsync(call, null) : TokenAsync(call);
            }

            return call.Request.Headers["Authorization"] is null
                ? RefuseAsync(call, $"Bearer realm=\"http://{registry.Address}/token\",service=\"lab\"")
                : HandlePushAsync(call);
        };
        await store.Store.Registries.PushAsync($"{registry.Address}/own/noise", "1", Ann, store, default);
        Assert.Contains("some", scopes.First(), StringComparison.Ordinal);
        Assert.DoesNotContain("some", scopes.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_identity_token_is_exchanged_for_one_that_the_registry_takes()
    {
        await using var registry = new FaultyRegistry();
        var exchanged = "";
        registry.Fault = async (call, _) =>
        {
            if (call.Request.Url!.AbsolutePath != "/token")
                return call.Request.Headers["Authorization"] != "Bearer t"
                    && await RefuseAsync(call, $"Bearer realm=\"http://{registry.Address}/token\",service=\"lab\"");
            using var form = new StreamReader(call.Request.InputStream);
            exchanged = $"{call.Request.HttpMethod} {await form.ReadToEndAsync()}";
            return await TokenAsync(call);
        };
        using var store = await StoreFixture.StartAsync(Quick);
        await store.Store.Registries.PullAsync(registry.Image, new() { IdentityToken = "lasting" }, store, default);
        Assert.StartsWith("POST grant_type=refresh_token&refresh_token=lasting&", exchanged, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_layer_that_is_too_large_for_the_registry_is_sent_once_and_named()
    {
        await using var registry = new FaultyRegistry();
        using var store = await StoreFixture.StartAsync(Quick);
        await store.Store.Registries.PullAsync(registry.Image, RegistryAuth.Anonymous, store, default);
        await store.Store.TagAsync(registry.Image, $"{registry.Address}/own/noise:1", default);
        var sent = 0;
        registry.Fault = async (call, _) =>
        {
            if (call.Request.HttpMethod != "PATCH")
                return await HandlePushAsync(call);
            sent++;
            await call.Request.InputStream.CopyToAsync(Stream.Null);
            await SendAsync(call, "<html>nginx</html>"u8.ToArray(), "text/html", 413);
            return true;
        };
        var refused = await Assert.ThrowsAsync<ImageException>(
            () => store.Store.Registries.PushAsync($"{registry.Address}/own/noise", "1", Ann, store, default));
        Assert.Equal(1, sent);
        Assert.EndsWith(
            $"is larger than registry {registry.Address}, or a proxy before it, accepts: it answered 413 Request Entity Too Large",
            refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_image_needs_the_signature_that_the_operator_demands()
    {
        await using var registry = new FaultyRegistry();
        using var folder = new ScratchFolder();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var store = await StoreFixture.StartAsync(Quick with { Options = new() { TrustRoot = folder.Path } });
        await store.Store.Registries.PullAsync(registry.Image, RegistryAuth.Anonymous, store, default);
        var image = (await store.Store.ResolveAsync(registry.Image, default))!;
        store.Store.DemandSignature(image, registry.Image);
        Directory.CreateDirectory(folder.At(registry.Address));
        await File.WriteAllTextAsync(folder.At($"{registry.Address}/own.pub"), key.ExportSubjectPublicKeyInfoPem());

        // It was here before the key, and its registry has no signature.
        var digest = Digests.Compute(SHA256.HashData(registry.Manifest));
        var payload = Encoding.UTF8.GetBytes($$$$"""{"critical":{"image":{"docker-manifest-digest":"{{{{digest}}}}"}}}""");
        var signature = registry.Put(payload);
        var signed = false;
        registry.Fault = async (call, _) =>
        {
            var path = call.Request.Url!.AbsolutePath;
            if (path.EndsWith(".sig", StringComparison.Ordinal) && signed)
                await SendAsync(
                    call, Signed(signature, payload.Length,
                        key.SignData(payload, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence)), MediaTypes.Manifest);
            else if (path.Contains("/manifests/sha256-", StringComparison.Ordinal))
                await SendAsync(call, [], "text/plain", 404);
            else
                return false;
            return true;
        };
        Assert.Equal($"{registry.Image} is not signed by a key in {folder.Path}: push it, sign it and pull it, or remove the key if the image needs no signature",
            Assert.Throws<ImageException>(() => store.Store.DemandSignature(image, registry.Image)).Message);
        var refused = await Assert.ThrowsAsync<ImageException>(
            () => store.Store.Registries.PullAsync(registry.Image, RegistryAuth.Anonymous, store, default));
        Assert.Contains($"sign {digest} with cosign", refused.Message, StringComparison.Ordinal);

        signed = true;
        await store.Store.Registries.PullAsync(registry.Image, RegistryAuth.Anonymous, store, default);
        store.Store.DemandSignature(image, registry.Image);
        store.Store.DemandSignature(image, image.Id);
    }

    private static byte[] Signed(string payload, long size, byte[] signature) => OciContentJson.OciManifest.Write(
        new OciManifest
        {
            Layers =
            [
                new()
                {
                    Digest = payload, Size = size,
                    Annotations = ImmutableSortedDictionary<string, string>.Empty.Add(
                        "dev.cosignproject.cosign/signature", Convert.ToBase64String(signature)),
                },
            ],
        });

    private static async Task<bool> HandlePushAsync(HttpListenerContext call)
    {
        await call.Request.InputStream.CopyToAsync(Stream.Null);
        call.Response.Headers["Location"] = "/v2/own/noise/blobs/uploads/1";
        await SendAsync(call, [], "text/plain", call.Request.HttpMethod switch
        {
            "HEAD" => 404,
            "POST" or "PATCH" => 202,
            _ => 201,
        });
        return true;
    }

    private static async Task<bool> TokenAsync(HttpListenerContext call)
    {
        await SendAsync(call, """{"token":"t"}"""u8.ToArray(), "application/json");
        return true;
    }

    private static async Task<bool> RefuseAsync(HttpListenerContext call, string? challenge)
    {
        if (challenge is not null)
            call.Response.Headers["WWW-Authenticate"] = challenge;
        await SendAsync(call, [], "text/plain", 401);
        return true;
    }

    private static async Task<bool> RedirectAsync(HttpListenerContext call, string to)
    {
        call.Response.Headers["Location"] = to;
        await SendAsync(call, [], "text/plain", 307);
        return true;
    }

    private static async Task SendAsync(HttpListenerContext call, byte[] body, string type, int status = 200)
    {
        (call.Response.StatusCode, call.Response.ContentType, call.Response.ContentLength64) = (status, type, body.Length);
        if (body.Length > 0)
            await call.Response.OutputStream.WriteAsync(body);
        call.Response.Close();
    }
}
