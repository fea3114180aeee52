using System.Net.Http.Headers;
using System.Text;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Tests.Integration.Images;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>Pulls from and pushes to Debian's registry.</summary>
public sealed class PullTests
{
    private static readonly RegistryAuth Ann = new() { Username = "ann", Password = RegistryServer.Password };

    [Theory]
    [InlineData("oci")]
    [InlineData("v2s2")]
    public async Task What_skopeo_pushed_is_pulled_by_tag_and_by_digest(string format)
    {
        await using var registry = await RegistryServer.StartAsync();
        using var store = await StoreFixture.StartAsync();
        var archive = Path.Combine(store.Root, "busybox.tar");
        await File.WriteAllBytesAsync(archive, TestImages.Busybox());
        (await Shell.RunAsync("skopeo", ["--insecure-policy", "copy", "--format", format, "--dest-tls-verify=false",
            $"docker-archive:{archive}", $"docker://{registry.Address}/box:1"]))
            .Succeeded();

        var id = await PullAsync(store, $"{registry.Address}/box:1");
        var image = await store.Store.InspectAsync(id, default);
        var byDigest = Assert.Single(image.RepoDigests);
        Assert.Equal([$"{registry.Address}/box:1"], image.RepoTags);
        Assert.Equal("hello\n", await store.InOverlayAsync(id, "chroot $M /bin/busybox echo hello"));
        Assert.Contains(store.Progress, m => m.Status == $"Status: Downloaded newer image for {registry.Address}/box:1");

        store.Progress.Clear();
        await PullAsync(store, $"{registry.Address}/box:1");
        Assert.Contains(store.Progress, m => m.Status == $"Status: Image is up to date for {registry.Address}/box:1");
        await store.Store.RemoveAsync(id, new() { Force = true }, default);
        Assert.Empty(store.Files("content/blobs/sha256"));
        Assert.Equal(id, await PullAsync(store, byDigest));
        Assert.Empty((await store.Store.InspectAsync(byDigest, default)).RepoTags);
    }

    [Fact]
    public async Task A_pushed_image_comes_back_the_same_and_travels_once()
    {
        await using var registry = await RegistryServer.StartAsync();
        using var store = await StoreFixture.StartAsync();
        var id = await store.LoadAsync(TestImages.Busybox($"{registry.Address}/team/box:1"));
        await PushAsync(store, $"{registry.Address}/team/box", "1");
        var pushed = Assert.Single((await store.Store.InspectAsync(id, default)).RepoDigests);

        store.Progress.Clear();
        await PushAsync(store, $"{registry.Address}/team/box", "1");
        Assert.Contains(store.Progress, m => m.Status == "Layer already exists");
        Assert.DoesNotContain(store.Progress, m => m.Status == "Pushed");

        await store.Store.TagAsync(id, $"{registry.Address}/other/box:2", default);
        store.Progress.Clear();
        await PushAsync(store, $"{registry.Address}/other/box", null);
        Assert.Contains(store.Progress, m => m.Status == "Mounted from team/box");

        await store.Store.RemoveAsync(id, new() { Force = true }, default);
        Assert.Equal(id, await PullAsync(store, pushed));
        Assert.Equal(id, await PullAsync(store, $"{registry.Address}/other/box:2"));
    }

    [Fact]
    public async Task Of_an_index_this_hosts_image_is_taken_under_the_indexs_digest()
    {
        await using var registry = await RegistryServer.StartAsync();
        using var store = await StoreFixture.StartAsync();
        var id = await store.LoadAsync(TestImages.Busybox($"{registry.Address}/box:here"));
        await PushAsync(store, $"{registry.Address}/box", "here");
        var digest = (await store.Store.InspectAsync(id, default)).RepoDigests.Single().Split('@')[1];
        using var http = new HttpClient { BaseAddress = new($"http://{registry.Address}/") };
        http.DefaultRequestHeaders.Accept.ParseAdd(MediaTypes.Manifest);
        var size = (await http.GetByteArrayAsync(new Uri($"v2/box/manifests/{digest}", UriKind.Relative))).Length;
        // The other one is named by what is there too: registries want to have what an index names.
        var index = $$"""
            {"schemaVersion":2,"mediaType":"{{MediaTypes.Index}}","manifests":[
            {"mediaType":"{{MediaTypes.Manifest}}","digest":"{{digest}}","size":{{size}},"platform":{"os":"linux","architecture":"{{HostPlatform.Architecture}}"} },
            {"mediaType":"{{MediaTypes.Manifest}}","digest":"{{digest}}","size":{{size}},"platform":{"os":"linux","architecture":"s390x"} }]}
            """;
        using var body = new ByteArrayContent(Encoding.UTF8.GetBytes(index))
        {
            Headers = { ContentType = new MediaTypeHeaderValue(MediaTypes.Index) },
        };
        var put = await http.PutAsync(new Uri("v2/box/manifests/all", UriKind.Relative), body);
        Assert.True(put.IsSuccessStatusCode, await put.Content.ReadAsStringAsync());
        var indexDigest = put.Headers.GetValues("Docker-Content-Digest").Single();

        await store.Store.RemoveAsync(id, new() { Force = true }, default);
        Assert.Equal(id, await PullAsync(store, $"{registry.Address}/box:all"));
        var image = await store.Store.InspectAsync($"{registry.Address}/box@{indexDigest}", default);
        Assert.Equal((id, digest), (image.Id, image.ManifestDigest));
        Assert.Equal([id], store.Store.DescendantsOf($"{registry.Address}/box@{indexDigest}"));
        Assert.Empty(store.Store.DescendantsOf($"other@{indexDigest}"));
        Assert.Equal(
            2, (await store.Store.Registries.Lookups.DescribeAsync($"{registry.Address}/box:all", RegistryAuth.Anonymous,
                default)).Platforms.Length);
        Assert.Empty(await store.RestartAsync());
        Assert.Equal(id, (await store.Store.ResolveAsync($"{registry.Address}/box@{indexDigest}", default))?.Id);
    }

    [Fact]
    public async Task The_push_of_a_plugin_ends_with_its_digest_for_programs()
    {
        await using var registry = await RegistryServer.StartAsync();
        using var store = await StoreFixture.StartAsync();
        using var folder = new ScratchFolder();
        var layer = Path.Combine(folder.Path, "layer");
        await File.WriteAllTextAsync(layer, "files", TestContext.Current.CancellationToken);

        await store.Store.Registries.PushPluginAsync(
            ImageReference.Parse($"{registry.Address}/nas:1"), _ => "{}"u8.ToArray(), layer, RegistryAuth.Anonymous, store, default);

        var pushed = store.Progress.Last().Aux;
        Assert.Equal("1", pushed?.Tag);
        Assert.StartsWith("sha256:", pushed?.Digest, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_image_is_refused_as_a_plugin_in_the_words_that_Docker_s_client_matches()
    {
        await using var registry = await RegistryServer.StartAsync();
        using var store = await StoreFixture.StartAsync();
        var name = $"{registry.Address}/box:1";
        await store.LoadAsync(TestImages.Busybox(name));
        await PushAsync(store, $"{registry.Address}/box", "1");

        var refused = await Assert.ThrowsAsync<ImageException>(() => store.Store.Registries.WithPluginAsync(
            ImageReference.Parse(name), RegistryAuth.Anonymous, store, image => image.ConfigAsync(default), default));

        Assert.Contains("(image) when fetching", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_guarded_registry_takes_the_right_password_alone()
    {
        await using var registry = await RegistryServer.StartAsync(isGuarded: true);
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox($"{registry.Address}/box:1"));
        await store.Store.Registries.LogInAsync(Ann with { ServerAddress = registry.Address }, default);
        var wrong = await Assert.ThrowsAsync<ImageException>(
            () => store.Store.Registries.LogInAsync(Ann with { Password = "guess", ServerAddress = registry.Address }, default));
        Assert.Contains("access denied to ann", wrong.Message, StringComparison.Ordinal);
        var nobody = await Assert.ThrowsAsync<ImageException>(() => PushAsync(store, $"{registry.Address}/box", "1"));
        Assert.Contains("may require 'login'", nobody.Message, StringComparison.Ordinal);
        await store.Store.Registries.PushAsync($"{registry.Address}/box", "1", Ann, store, default);
        await store.Store.Registries.PullAsync($"{registry.Address}/box:1", Ann, store, default);
    }

    [Fact]
    public async Task A_registrys_certificate_is_believed_by_the_ca_of_its_folder()
    {
        using var folder = new ScratchFolder();
        var certificates = new ApiCertificates().Issue(folder.At("tls"), "registry", ["127.0.0.1"]);
        await using var registry = await RegistryServer.StartAsync(certificates: certificates);
        var host = new RegistryClientSettings { Options = new() { CertificateRoots = [folder.At("certs.d")] } };
        var endpoint = new RegistryEndpoint(registry.Address, new($"https://{registry.Address}/"), Verified: true);
        using (var untrusting = new RegistrySession(endpoint, [], RegistryAuth.Anonymous, host))
        {
            var refused = await Assert.ThrowsAsync<ImageException>(() => untrusting.PingAsync(default));
            Assert.Contains($"{folder.At("certs.d")}/{registry.Address}/ca.crt", refused.Message, StringComparison.Ordinal);
        }
        Directory.CreateDirectory(folder.At($"certs.d/{registry.Address}"));
        File.Copy($"{certificates}/ca.pem", folder.At($"certs.d/{registry.Address}/ca.crt"));
        using var known = new RegistrySession(endpoint, [], RegistryAuth.Anonymous, host);
        await known.PingAsync(default);
    }

    [Fact]
    public async Task A_push_whose_connection_breaks_goes_on_and_arrives_whole()
    {
        await using var registry = await RegistryServer.StartAsync();
        await using var way = new DisconnectingProxy(registry.Address, after: 1_000_000);
        using var store = await StoreFixture.StartAsync(new() { Backoff = new() { First = TimeSpan.FromMilliseconds(10) } });
        var noise = TestImages.BinaryFile("noise", System.Security.Cryptography.RandomNumberGenerator.GetBytes(3_000_000));
        var id = await store.LoadAsync(TestImages.Archive($"{way.Address}/noise:1", new(), [noise]));
        await PushAsync(store, $"{way.Address}/noise", "1");
        Assert.True(way.HasBroken);
        await store.Store.RemoveAsync(id, new() { Force = true }, default);
        Assert.Equal(id, await PullAsync(store, $"{registry.Address}/noise:1"));
    }

    private static Task<string> PullAsync(StoreFixture store, string image) =>
        store.Store.Registries.PullAsync(image, RegistryAuth.Anonymous, store, default);

    private static Task PushAsync(StoreFixture store, string repository, string? tag) =>
        store.Store.Registries.PushAsync(repository, tag, RegistryAuth.Anonymous, store, default);
}
