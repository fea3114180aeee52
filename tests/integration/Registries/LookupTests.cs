using System.Collections.Concurrent;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Images;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Integration.Registries;

public sealed class LookupTests
{
    [Theory]
    [InlineData(401, ImageLookupOutcome.Refused)]
    [InlineData(403, ImageLookupOutcome.Refused)]
    [InlineData(404, ImageLookupOutcome.NotFound)]
    [InlineData(412, ImageLookupOutcome.Unavailable)]
    [InlineData(429, ImageLookupOutcome.Limited)]
    [InlineData(503, ImageLookupOutcome.Unavailable)]
    public async Task A_failure_is_a_value_that_names_its_cause(int status, ImageLookupOutcome outcome)
    {
        await using var registry = new FaultyRegistry();
        using var host = await StoreFixture.StartAsync();
        registry.Fault = (call, _) =>
        {
            (call.Response.StatusCode, call.Response.ContentLength64) = (status, 0);
            call.Response.Close();
            return Task.FromResult(true);
        };

        var lookup = await host.Store.LookUpAsync(registry.Image, RegistryAuth.Anonymous, known: null, default);

        Assert.Equal(status == 412, lookup.IsRejected);
        Assert.Equal((outcome, false), (lookup.Outcome, lookup.IsSilent));
    }

    [Fact]
    public async Task A_digest_s_platform_and_volumes_are_read_once_and_never_for_a_caller_that_knows_it()
    {
        await using var registry = new FaultyRegistry();
        using var host = await StoreFixture.StartAsync();
        var config = registry.Put("""{"os":"linux","architecture":"s390x","config":{"Volumes":{"/data":{}}}}"""u8.ToArray());
        var manifest = new OciManifest { MediaType = MediaTypes.Manifest, Config = new() { Digest = config } };
        registry.Manifest = OciContentJson.OciManifest.Write(manifest);
        var (digest, methods) = (DigestOf(registry), RecordMethods(registry));

        Assert.Equal(digest, (await LookUpAsync(known: digest)).Digest);
        await LookUpAsync(known: null);
        var lookup = await LookUpAsync(known: null);

        Assert.Equal(
            (digest, "s390x", "/data"), (lookup.Digest, Assert.Single(lookup.Platforms).Architecture, Assert.Single(lookup.Volumes)));
        Assert.Equal(["HEAD", "HEAD", "GET", "HEAD"], methods);

        Task<ImageLookup> LookUpAsync(string? known) => host.Store.LookUpAsync(registry.Image, RegistryAuth.Anonymous, known, default);
    }

    [Fact]
    public async Task The_pull_after_a_lookup_gets_no_manifest_again()
    {
        await using var registry = new FaultyRegistry();
        using var host = await StoreFixture.StartAsync();
        var methods = RecordMethods(registry);

        var lookup = await host.Store.LookUpAsync(registry.Image, RegistryAuth.Anonymous, known: null, default);
        await host.Store.Registries.PullAsync($"{registry.Image}@{lookup.Digest}", RegistryAuth.Anonymous, host, default);

        Assert.Equal(["HEAD", "GET", "HEAD"], methods);
    }

    [Fact]
    public async Task The_check_of_a_tag_that_has_moved_sends_only_HEAD()
    {
        await using var registry = new FaultyRegistry();
        using var host = await StoreFixture.StartAsync();
        var methods = RecordMethods(registry);

        await host.Store.LookUpDigestAsync($"{registry.Image}@sha256:{new string('1', 64)}", RegistryAuth.Anonymous, default);
        var lookup = await host.Store.LookUpDigestAsync(registry.Image, RegistryAuth.Anonymous, default);

        Assert.Equal((DigestOf(registry), "HEAD"), (lookup.Digest, Assert.Single(methods)));
    }

    private static string DigestOf(FaultyRegistry registry) => Digests.Compute(SHA256.HashData(registry.Manifest));

    /// <summary>Has the registry respond to HEAD, and returns the methods of its requests for manifests.</summary>
    private static ConcurrentQueue<string> RecordMethods(FaultyRegistry registry)
    {
        var methods = new ConcurrentQueue<string>();
        registry.Fault = (call, _) =>
        {
            if (call.Request.Url!.AbsolutePath.Contains("/manifests/", StringComparison.Ordinal))
                methods.Enqueue(call.Request.HttpMethod);
            if (call.Request.HttpMethod != "HEAD")
                return Task.FromResult(false);
            (call.Response.Headers["Docker-Content-Digest"], call.Response.ContentLength64) = (DigestOf(registry), 0);
            call.Response.Close();
            return Task.FromResult(true);
        };
        return methods;
    }
}
