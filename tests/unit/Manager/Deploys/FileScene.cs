using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Manager.State;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Users;
using Orchestrator.Tests.Unit.Manager.Users;
using Orchestrator.Tests.Unit.Shared.Http;

namespace Orchestrator.Tests.Unit.Manager.Deploys;

/// <summary>A cluster behind its API that gets stack files, with the deployer <c>ci</c> of the stack <c>shop</c>.</summary>
internal sealed class FileScene
{
    private static readonly string KeyAndCertificate = CreateKeyAndCertificate();

    private readonly UserScene users = new();

    internal FileScene(params string[] constraints)
    {
        users.Add(new() { Name = "ci", Role = UserRole.Deployer, Stacks = ["shop"], Constraints = constraints });
        users.Node.Pin = (image, _, _) => Task.FromResult<ResolvedTag?>(new(Digests.GetValueOrDefault(image, UserScene.Digest)));
        Assert.Null(users.Do(new CreateSecret("secret-1", new() { Name = "vault", Data = [1] }) { At = users.Scene.Now }).Refusal);
    }

    internal UserScene Users => users;

    internal ClusterState State => users.State;

    /// <summary>The digests to which the manager resolves tags.</summary>
    internal Dictionary<string, string> Digests { get; } = [];

    /// <summary>The codes of the present events of losses.</summary>
    internal string[] Events =>
        [.. users.Node.Problems.Report().Problems.Where(problem => problem.Type.IsLoss).Select(problem => problem.Code).Order()];

    internal static ComposeInputs Inputs(params string[] files) => new()
    {
        Files = [.. files.Select((text, i) => new ComposeText($"file{i}.yml", Encoding.UTF8.GetBytes(text), null))], Folder = "/app",
        ReadFile = path => path.EndsWith("/.env", StringComparison.Ordinal) ? null : Encoding.UTF8.GetBytes(ContentOf(path)),
        Environment = new Dictionary<string, string> { ["A"] = "a", ["B"] = "b" }, Deployed = new("shop", []),
    };

    internal static StackSpec Read(params string[] files)
    {
        var result = ComposeReader.Read(Inputs(files));
        return StackConversion.Convert(result.File ?? throw new InvalidDataException(string.Join("; ", result.Problems)), "shop", prune: false);
    }

    /// <param name="user">Null for an admin.</param>
    internal Task<ApiCall> SendAsync<T>(string? user, string method, string path, T body) => users.SendAsync(
        user, method, path, Encoding.UTF8.GetString(ModelJson.Write(body)).Replace("'", "\\u0027", StringComparison.Ordinal));

    internal Task<ApiCall> DeployAsync(string? user, StackSpec spec, string query = "") =>
        SendAsync(user, "PUT", $"/orch/stacks/shop?steps=1&plan=1{query}", spec);

    /// <summary>Deploys the files as an admin, and lets their tasks run.</summary>
    internal async Task<StackReply> RunAsync(StackSpec spec, string query = "")
    {
        var call = await DeployAsync(null, spec, query);
        Assert.True(call.Status == 200, call.Text);
        users.Run();
        return ModelJson.Read<StackReply>(call.Bytes);
    }

    /// <summary>Reads the service, changes its spec and sends it back, as <c>service update</c> does.</summary>
    internal Task<ApiCall> UpdateAsync(string? user, string name, Func<ServiceSpec, ServiceSpec> change)
    {
        var service = State.ServiceIndex.Named(name)!;
        return SendAsync(user, "POST", $"/services/{name}/update?version={service.Version.Index}", change(service.Spec));
    }

    internal Task<ApiCall> ScaleAsync(string? user, string name, ulong replicas) =>
        UpdateAsync(user, name, spec => spec with { Mode = new() { Replicated = new() { Replicas = replicas } } });

    private static string ContentOf(string path) =>
        path.EndsWith(".pem", StringComparison.Ordinal) ? $"{path}\n{KeyAndCertificate}" : $"FILE={path}";

    private static string CreateKeyAndCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=a.example", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("a.example");
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    internal static string MessageOf(ApiCall call) => call.Status < 300 ? "" : ModelJson.Read<ErrorReply>(call.Bytes).Message;
}
