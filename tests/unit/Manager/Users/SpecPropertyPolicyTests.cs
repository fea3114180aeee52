using Orchestrator.Manager.Users.State;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Shared.Model.Json.Contracts;

namespace Orchestrator.Tests.Unit.Manager.Users;

public sealed class SpecPropertyPolicyTests
{
    /// <summary>Can the new member lead to a host or to another stack? Give it its word in <see cref="SpecPropertyPolicy"/>.</summary>
    [Fact]
    public void Every_member_of_a_service_has_a_decision() => Assert.Empty(Undecided(typeof(ServiceSpec)).Distinct(StringComparer.Ordinal));

    /// <summary>A new member of these needs a rule in <see cref="UserPolicy"/>, or in the daemon's guard of execs.</summary>
    [Theory]
    [InlineData(typeof(StackSpec),
        "Networks Secrets Configs ClusterVolumes Services Prune Removed OnFailure Commit IsProtected VariableUses Paths Inputs "
        + "ExpireAfter DataFrom Variables")]
    [InlineData(typeof(SecretSpec), "Driver Name Labels Data Templating")]
    [InlineData(typeof(ConfigSpec), "Name Labels Data Templating")]
    [InlineData(typeof(NetworkCreateRequest),
        "Name CheckDuplicate Driver Scope Internal Attachable Ingress ConfigOnly ConfigFrom IPAM EnableIPv4 EnableIPv6 Options Labels")]
    [InlineData(typeof(Orchestrator.Shared.Model.Engine.ExecCreateRequest),
        "AttachStdin AttachStdout AttachStderr DetachKeys Tty ConsoleSize Env Cmd Privileged User WorkingDir")]
    public void The_other_requests_of_deployers_have_only_members_that_were_judged(Type request, string judged) =>
        Assert.Empty(Members(request).Select(member => member.Name).Except(judged.Split(' '), StringComparer.Ordinal));

    private static IReadOnlyList<JsonMember> Members(Type type) => ((ObjectContract)ModelJson.Contract(type)).Members;

    private static IEnumerable<string> Undecided(Type type) => Members(type).SelectMany(member =>
    {
        var held = member.Type is { IsGenericType: true, GenericTypeArguments: [var item] } ? item : member.Type;
        return SpecPropertyPolicy.Find(type, member.Name) switch
        {
            null => [$"{type.Name}.{member.Name}"],
            "" or "?" when held.IsClass && held.Assembly == type.Assembly => Undecided(held),
            _ => [],
        };
    });
}
