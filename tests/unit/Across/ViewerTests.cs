using System.Text;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Http.Json;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Json.Contracts;
using Orchestrator.Tests.Unit.Compatibility;
using Orchestrator.Tests.Unit.Manager;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Across;

public sealed class ViewerTests
{
    private const string Password = "hunter2";

    [Theory]
    [InlineData("/services")]
    [InlineData("/services/shop_web?insertDefaults=1")]
    [InlineData("/tasks")]
    [InlineData("/tasks/bank_db.1")]
    [InlineData("/orch/stacks/shop")]
    [InlineData("/orch/stacks/shop/history")]
    [InlineData("/orch/services/shop_web/history")]
    [InlineData("/orch/routes")]
    [InlineData("/configs")]
    [InlineData("/configs/bank_conf")]
    public async Task A_viewer_gets_no_variable_option_header_or_config_that_an_admin_gets(string path)
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Service()));
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(Service(
            "'Env':['A=hunter2'],'Hooks':{'PostStart':[{'Command':['id'],'Env':['B=hunter2']}]},"
            + "'Labels':{'traefik.http.middlewares.a.basicauth.users':'ann:hunter2','api-key':'hunter2',"
            + "'traefik.http.routers.a.rule':'Header(`X-Origin`,`hunter2`)'},"
            + "'Mounts':[{'Type':'volume','Source':'data','Target':'/x',"
            + "'VolumeOptions':{'DriverConfig':{'Options':{'o':'password=hunter2'}}}}]",
            service: "'Orch':{'Routes':[{'Host':'shop.example','Port':80,'RequestHeaders':{'X-Key':'hunter2'},"
                + "'Conditions':[{'Subject':'header','Name':'X-Origin','Values':['hunter2']}]}]}")));
        scene.Run();

        Assert.True(HasPassword((await scene.AdminAsync("GET", path)).Text));
        Assert.False(HasPassword((await scene.SucceedAsync("eve", "GET", path)).Text));
    }

    [Fact]
    public void A_viewer_gets_the_names_of_the_variables_of_containers_and_images()
    {
        var config = new ImageRunConfig { Env = [$"A={Password}", "B"] };
        var image = new ImageInspect { Id = "x", Config = config };
        var text = Encoding.UTF8.GetString(ResponseJson.Write(image, ApiVersion.Newest, ValueMask.None));
        Assert.Contains("""["A=(hidden)","B"]""", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("eve")]
    [InlineData("ci")]
    public async Task Only_an_admin_gets_the_join_tokens(string user)
    {
        var scene = await CreateAsync();
        var authority = Orchestrator.Shared.Security.CertificateAuthority.Create(Scene.Start);
        scene.Node.Current = scene.State with { Security = Orchestrator.Manager.State.ClusterSecurity.Begin(authority, new byte[34]) };
        Assert.Contains("SWMTKN", (await scene.AdminAsync("GET", "/swarm")).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("SWMTKN", (await scene.SucceedAsync(user, "GET", "/swarm")).Text, StringComparison.Ordinal);
    }

    /// <summary>Hide the new member in <see cref="Confidential"/>, or list it here if it holds no such value.</summary>
    [Fact]
    public void Every_member_of_a_viewers_responses_that_is_named_like_a_secret_is_hidden_or_known()
    {
        string[] words = ["Env", "Password", "Token", "Secret", "Key", "Data", "Credential", "Auth"];
        string[] known =
        [
            // names of secrets
            "VolumeBackupPolicy.Password", "VolumeBackupPolicy.Env", "ClusterVolumeSecret.Key", "ClusterVolumeSecret.Secret",
            "SecretReference.SecretID", "SecretReference.SecretName", "HttpRoute.Key", "BasicAuthConfig.Secret",
            "AcmeConfig.DnsEnv", "AcmeConfig.EabKey", "OidcConfig.Secret",

            // public, or never stored
            "TlsInfo.CertIssuerPublicKey", "NodeDescription.TunnelKey", "ContainerNetworkSettings.SandboxKey", "ImageInspect.Author",
            "Node.DataPathAddr", "SwarmCaOptions.SigningCAKey", "Alert.Key", "ClusterProblem.Key", "WireGuardKey.PublicKey",
            "AcmeConfig.EabKeyId", "StackEnv.Authors", "ChangedSetting.Key", "StatedSource.Key", "VariableField.Key", "StackSpec.DataFrom",
            "HistoryMark.Key",
        ];
        var allowed = RouteList.All().Where(route => ApiUser.Has(Orchestrator.Shared.Model.Users.UserRole.Viewer, route.Permission))
            .Select(route => RouteList.Describe(route).Replace("{name*}", "{name}", StringComparison.Ordinal));
        var (contracts, seen) = (ResponseList.Contracts(), new HashSet<Type>());
        var shown = allowed.Where(contracts.ContainsKey).SelectMany(route => Shown(contracts[route])).ToList();
        Assert.NotEmpty(shown);
        var suspect = shown.Where(member => words.Any(word => member.Split('.')[1].Contains(word, StringComparison.Ordinal)));
        Assert.Equal("", string.Join(' ', suspect.Except(known, StringComparer.Ordinal)));

        IEnumerable<string> Shown(JsonContract contract) => !seen.Add(contract.Type) ? []
            : contract is not ObjectContract { Type: var type } record ? contract.Item is { } item ? Shown(item) : []
            : [.. record.Members.Where(member => member.Contract is not RawJsonContract && Confidential.Find(type, member) is null)
                .SelectMany(member => HoldsText(member.Type) ? [$"{type.Name}.{member.Name}"] : Shown(member.Contract))];

        static bool HoldsText(Type type) =>
            type == typeof(string) || type == typeof(byte[]) || type.GenericTypeArguments is [.., var last] && last == typeof(string);
    }

    private static bool HasPassword(string text) =>
        text.Contains(Password, StringComparison.Ordinal) || text.Contains("aHVudGVyMg==", StringComparison.Ordinal);
}
