using System.Collections.Immutable;
using System.Security.Cryptography;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Trust;

namespace Orchestrator.Tests.Unit.Worker.Images.Trust;

/// <summary>The images of a host that need a signature before a container or a build uses them.</summary>
public sealed class SignatureDemandTests : IDisposable
{
    private const string Guarded = "registry.lab/team/app";
    private const string Free = "registry.lab/free/app";
    private static readonly string Manifest = "sha256:" + new string('f', 64);
    private static readonly string Id = "sha256:" + new string('1', 64);

    private readonly string root = Directory.CreateTempSubdirectory("orch-unit-trust-").FullName;

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void Content_from_another_repository_needs_the_keys_of_the_name_that_is_asked_for()
    {
        AddKey("trust/registry.lab/team");
        var state = Named($"{Free}:1", $"{Free}@{Manifest}");
        Assert.Equal(Id, state.ContentOf($"{Guarded}:1@{Manifest}")!.Id);
        Assert.Contains($"{Guarded}:1@{Manifest} is not signed", Problem(state, $"{Guarded}:1@{Manifest}"), StringComparison.Ordinal);
        Assert.Null(Problem(state, $"{Free}:1"));
        Assert.Null(Problem(state, Id));
    }

    [Fact]
    public void An_id_needs_the_keys_of_every_name_of_the_image()
    {
        AddKey("trust/registry.lab/team");
        var state = Named($"{Free}:1", $"{Guarded}:1");
        Assert.Contains($"{Guarded}:1 is not signed", Problem(state, Id), StringComparison.Ordinal);
        Assert.Contains($"{Guarded}:1 is not signed", Problem(state, Id[7..19]), StringComparison.Ordinal);
        Assert.Null(Problem(state, $"{Free}:1"));
    }

    [Fact]
    public void An_image_without_a_name_needs_the_keys_for_all_images()
    {
        var key = AddKey("trust/registry.lab/team");
        Assert.Null(Problem(Named(), Id));
        File.Move(Path.Combine(root, "trust/registry.lab/team/own.pub"), Path.Combine(root, "trust/own.pub"));
        Assert.Contains($"the image {Id}, which has no name, is not signed", Problem(Named(), Id), StringComparison.Ordinal);
        Signed.Add(Manifest, key);
        Assert.Null(Problem(Named(), Id));
    }

    [Fact]
    public void A_signature_holds_for_the_content_under_each_of_its_names()
    {
        var key = AddKey("trust/registry.lab");
        var state = Named($"{Free}:1", $"{Guarded}:1");
        Assert.NotNull(Problem(state, $"{Free}:1"));
        Signed.Add(Manifest, key);
        Assert.All([$"{Free}:1", $"{Guarded}:1", Id], reference => Assert.Null(Problem(state, reference)));
    }

    private SignedDigests Signed => new(Path.Combine(root, "signed"));

    private string? Problem(CatalogState state, string reference) =>
        SignatureCheck.Problem(state, state.ContentOf(reference)!, reference, Path.Combine(root, "trust"), Signed)?.Message;

    private TrustKey AddKey(string folder)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(Path.Combine(root, folder)).FullName, "own.pub"), key.ExportSubjectPublicKeyInfoPem());
        return Assert.Single(TrustKey.For(ImageReference.Parse($"{Guarded}:1"), Path.Combine(root, "trust")));
    }

    private static CatalogState Named(params string[] names) => new(
        names.ToImmutableSortedDictionary(name => name, _ => Id, StringComparer.Ordinal),
        CatalogState.Empty.Images.Add(Id, new(Id, new() { Digest = Manifest }, [], new() { Rootfs = new() { DiffIds = [] } })));
}
