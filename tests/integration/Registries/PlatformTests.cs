using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Images;
using Orchestrator.Worker.Images.Build;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Tests.Integration.Registries;

/// <summary>One image for several platforms, from its build to another host.</summary>
public sealed class PlatformTests
{
    private static readonly OciPlatform Arm = Platforms.Parse("linux/arm/v7");

    [Fact]
    public async Task An_index_is_built_saved_pushed_and_pulled_whole()
    {
        await using var registry = await RegistryServer.StartAsync();
        using var store = await StoreFixture.StartAsync();
        await store.LoadAsync(TestImages.Busybox());
        var (runner, name) = (new ChrootRunner(), $"{registry.Address}/shop/web:1");
        var id = await store.BuildAsync(
            """
            FROM --platform=$BUILDPLATFORM busybox AS build
            RUN echo compiler > /tool
            ARG TARGETPLATFORM
            RUN echo "$TARGETPLATFORM" > /made
            FROM scratch
            COPY --from=build /made /tool /
            """,
            runner,
            new() { Context = Stream.Null, Tags = [name], Platforms = [Platforms.Host, Arm], Provenance = new() });
        Assert.Equal(3, runner.Runs);
        Assert.Equal($"linux/{HostPlatform.Architecture}\n", await store.InOverlayAsync(name, "cat $M/made"));
        var manifests = store.Store.ManifestsOf(id);
        Assert.Equal(["image", "image", "attestation", "attestation"], manifests.Select(m => m.Kind));
        Assert.Equal(manifests[1].Id, manifests[3].AttestationData!.For);
        Assert.Equal("v7", (await store.Store.InspectAsync(name, default, Arm)).Variant);
        Assert.Empty(await store.RestartAsync());
        Assert.Equal(4, store.Store.ManifestsOf(id).Count);

        using var saved = new MemoryStream();
        await store.Store.SaveAsync([name], saved, default);
        await store.Store.Registries.PushAsync($"{registry.Address}/shop/web", "1", RegistryAuth.Anonymous, store, default);
        Assert.Equal([$"{registry.Address}/shop/web@{id}"], (await store.Store.InspectAsync(name, default)).RepoDigests);

        using var other = await StoreFixture.StartAsync();
        Assert.Equal(id, await other.LoadAsync(saved.ToArray()));
        await other.Store.RemoveAsync(name, new(), default);
        Assert.Empty(other.Files("content/blobs/sha256"));
        Assert.Equal(
            id, await other.Store.Registries.PullAsync(name, RegistryAuth.Anonymous, other, default, new() { AllPlatforms = true }));
        Assert.Equal($"linux/{HostPlatform.Architecture}\n", await other.InOverlayAsync(name, "cat $M/made"));
        await Assert.ThrowsAsync<ImageException>(
            () => other.Store.Registries.PullAsync(
                name, RegistryAuth.Anonymous, other, default, new() { Platform = Platforms.Parse("s390x") }));
        await other.Store.RemoveAsync(name, new(), default);

        await other.Store.Registries.PullAsync(name, RegistryAuth.Anonymous, other, default, new() { Platform = Arm });
        Assert.Equal("linux/arm/v7\n", await other.InOverlayAsync(name, "cat $M/made"));
        await other.Store.Registries.PullAsync(name, RegistryAuth.Anonymous, other, default);
        Assert.Equal($"linux/{HostPlatform.Architecture}\n", await other.InOverlayAsync(name, "cat $M/made"));
    }

    [Fact]
    public async Task A_base_image_is_taken_for_the_platform_and_the_tag_stays()
    {
        await using var registry = await RegistryServer.StartAsync();
        using var store = await StoreFixture.StartAsync();
        var (runner, name) = (new ChrootRunner(), $"{registry.Address}/base:1");
        await store.BuildAsync(
            "FROM scratch\nARG TARGETARCH\nCOPY $TARGETARCH /arch\n", runner,
            new() { Context = Stream.Null, Tags = [name], Platforms = [Platforms.Host, Arm] },
            TestImages.TextFile(HostPlatform.Architecture, "host"), TestImages.TextFile("arm", "arm"));
        await store.Store.Registries.PushAsync($"{registry.Address}/base", "1", RegistryAuth.Anonymous, store, default);
        await store.Store.RemoveAsync(name, new(), default);
        await store.Store.Registries.PullAsync(name, RegistryAuth.Anonymous, store, default);
        var before = (await store.Store.InspectAsync(name, default)).Id;

        var request = new BuildRequest { Context = Stream.Null, Tags = ["app"], Platforms = [Arm] };
        await store.BuildAsync($"FROM {name}\nCOPY a /a\n", runner, request, TestImages.TextFile("a", "a"));
        Assert.Equal("arm", await store.InOverlayAsync("app", "cat $M/arch"));
        Assert.Equal("arm", (await store.Store.InspectAsync("app", default)).Architecture);
        Assert.Equal(before, (await store.Store.InspectAsync(name, default)).Id);
        store.Store.DemandPlatform("app", Arm);
        store.Store.DemandPlatform(name, Platforms.Host);
        Assert.Contains("does not provide the specified platform (linux/arm/v7)",
            Assert.Throws<ImageException>(() => store.Store.DemandPlatform(name, Arm)).Message, StringComparison.Ordinal);

        var failure = await Assert.ThrowsAsync<ImageException>(
            () => store.BuildAsync($"FROM {name}\nRUN true\n", runner, request with { Platforms = [Platforms.Parse("linux/s390x")] }));
        Assert.Contains("no matching manifest for linux/s390x", failure.Message, StringComparison.Ordinal);
        if (!Directory.Exists("/proc/sys/fs/binfmt_misc") || Directory.GetFiles("/proc/sys/fs/binfmt_misc").Length > 0)
            return; // this host may have an emulator
        failure = await Assert.ThrowsAsync<ImageException>(() => store.BuildAsync($"FROM {name}\nRUN true\n", runner, request));
        Assert.StartsWith("Dockerfile:2: RUN needs linux/arm/v7, which this host cannot run", failure.Message, StringComparison.Ordinal);
    }
}
