using System.Text;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Trust;

namespace Orchestrator.Tests.Unit.Worker.Images.Trust;

/// <summary>The signatures are cosign's own, of versions 2 and 3.</summary>
public sealed class SignaturePlanTests : IDisposable
{
    private const string Digest = "sha256:89709c23fd069f265245a2eae24cddfd212e18903a3839dbc93e8bad509ba6a4";

    private const string Key = """
        -----BEGIN PUBLIC KEY-----
        MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEkWj4yW2q15Xp/u5TEqg+eWUvhrtZ
        97ZhqIpJCWdlj0ab3agGa/5h/4Ugx3hY/t/lvUIBozDu5DKwMba+tUxOTQ==
        -----END PUBLIC KEY-----
        """;

    private const string Signature = "MEUCIHD8Ldc6DwW1lLJcoSvC0yn21D/Y0GKZ73bCHUC3JP+YAiEA7E2UfYdBZKCDdlJnAbICRWQH+ZIdWUp/G0HfvVEiMqE=";

    private const string Payload = """
        {"critical":{"identity":{"docker-reference":"127.0.0.1:5907/team/app"},"image":{"docker-manifest-digest":"sha256:89709c23fd069f265245a2eae24cddfd212e18903a3839dbc93e8bad509ba6a4"},"type":"cosign container image signature"},"optional":null}
        """;

    private const string Bundle = """
        {"mediaType":"application/vnd.dev.sigstore.bundle.v0.3+json", "verificationMaterial":{"publicKey":{"hint":"OKl3mtODhr6+gZFPrM2HKifc0uj1cV/7YJD9JvrCYpg="}}, "dsseEnvelope":{"payload":"eyJfdHlwZSI6Imh0dHBzOi8vaW4tdG90by5pby9TdGF0ZW1lbnQvdjEiLCAic3ViamVjdCI6W3siZGlnZXN0Ijp7InNoYTI1NiI6Ijg5NzA5YzIzZmQwNjlmMjY1MjQ1YTJlYWUyNGNkZGZkMjEyZTE4OTAzYTM4MzlkYmM5M2U4YmFkNTA5YmE2YTQifSwgImFubm90YXRpb25zIjp7fX1dLCAicHJlZGljYXRlVHlwZSI6Imh0dHBzOi8vc2lnc3RvcmUuZGV2L2Nvc2lnbi9zaWduL3YxIn0=", "payloadType":"application/vnd.in-toto+json", "signatures":[{"sig":"MEYCIQCT1/YImH8GjmnooUyo4srXufNl4j1S9Ra5MkXTCX1uAAIhAIktwAebr35/My1yeMGK3Sqrxb6+sgU+sWYv3mrx3rk4"}]}}
        """;

    private readonly string root = Directory.CreateTempSubdirectory("orch-unit-trust-").FullName;

    public void Dispose() => Directory.Delete(root, recursive: true);

    [Fact]
    public void Both_forms_are_accepted_for_the_signed_digest_alone()
    {
        Put("registry.lab/team", Key);
        var keys = TrustKey.For(ImageReference.Parse("registry.lab/team/app:1"), root);
        var other = Digest.Replace("8970", "8971", StringComparison.Ordinal);
        Assert.NotNull(SignaturePlan.OfPayload(Encoding.UTF8.GetBytes(Payload), Signature, Digest, keys));
        Assert.Null(SignaturePlan.OfPayload(Encoding.UTF8.GetBytes(Payload), Signature, other, keys));
        Assert.Null(
            SignaturePlan.OfPayload(
                Encoding.UTF8.GetBytes(Payload.Replace("8970", "8971", StringComparison.Ordinal)), Signature, other, keys));
        Assert.Null(SignaturePlan.OfPayload(Encoding.UTF8.GetBytes(Payload), null, Digest, keys));
        Assert.NotNull(SignaturePlan.OfBundle(Encoding.UTF8.GetBytes(Bundle), Digest, keys));
        Assert.Null(SignaturePlan.OfBundle(Encoding.UTF8.GetBytes(Bundle), other, keys));
        Assert.Null(
            SignaturePlan.OfBundle(
                Encoding.UTF8.GetBytes(Bundle.Replace("in-toto+json", "other", StringComparison.Ordinal)), Digest, keys));
        Assert.Null(SignaturePlan.OfBundle("[1]"u8.ToArray(), Digest, keys));
    }

    [Fact]
    public void The_keys_of_the_deepest_folder_count_and_a_damaged_one_is_named()
    {
        Assert.Empty(TrustKey.For(ImageReference.Parse("registry.lab/team/app"), root));
        Put("registry.lab", Key);
        Assert.Single(TrustKey.For(ImageReference.Parse("registry.lab/team/app"), root));
        Assert.Empty(TrustKey.For(ImageReference.Parse("busybox"), root));
        Put("registry.lab/team", "none");
        var damaged = Assert.Throws<ImageException>(() => TrustKey.For(ImageReference.Parse("registry.lab/team/app"), root));
        Assert.StartsWith($"{root}/registry.lab/team/own.pub is not usable as a public key", damaged.Message, StringComparison.Ordinal);
        Assert.Single(TrustKey.For(ImageReference.Parse("registry.lab/other"), root));
    }

    private void Put(string folder, string key)
    {
        Directory.CreateDirectory(Path.Combine(root, folder));
        File.WriteAllText(Path.Combine(root, folder, "own.pub"), key);
    }
}
